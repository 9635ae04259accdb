package io.miso.node.endpoint;

import static io.miso.node.endpoint.ServedNode.EXPIRY;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.CrdtSelector;
import io.miso.grpc.node.v1.ExpireObjectRequest;
import io.miso.grpc.node.v1.ExpireObjectResponse;
import io.miso.grpc.node.v1.ExpireRequest;
import io.miso.grpc.node.v1.ExpireResponse;
import io.miso.grpc.node.v1.FieldSelector;
import io.miso.grpc.node.v1.GetEndRequest;
import io.miso.grpc.node.v1.GetEndResponse;
import io.miso.grpc.node.v1.GetObjectEndRequest;
import io.miso.grpc.node.v1.ObjectAddress;
import io.miso.node.NodeCalls;
import io.miso.node.engine.types.NameMap;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ExpiryServiceTest {
  private static final long HOUR = 3_600_000;
  private static final GetEndResponse STAYS =
      GetEndResponse.newBuilder().setFound(true).build();

  @RegisterExtension
  static final ServedNode SERVED = new ServedNode();

  private static CrdtKey counter(String function, String name) {
    return new CrdtKey(ObjectKey.defaultOf(function), name, CrdtType.PNCOUNTER);
  }

  private static CrdtSelector selector(CrdtKey crdt) {
    return CrdtSelector.newBuilder()
        .setName(crdt.name())
        .setType(crdt.type().name())
        .build();
  }

  private static ExpireRequest.Builder expiry(CrdtKey crdt) {
    return ExpireRequest.newBuilder().setFunction(crdt.object().function()).setCrdt(selector(crdt));
  }

  private static boolean expire(ExpireRequest.Builder request) throws Exception {
    return ExpireResponse.parseFrom(SERVED.call(EXPIRY + "Expire", request.build()))
        .getFound();
  }

  private static GetEndResponse end(CrdtKey crdt) throws Exception {
    return GetEndResponse.parseFrom(SERVED.call(
        EXPIRY + "GetEnd",
        GetEndRequest.newBuilder()
            .setFunction(crdt.object().function())
            .setCrdt(selector(crdt))
            .build()));
  }

  private static GetEndResponse end(CrdtKey map, FieldSelector.Builder field) throws Exception {
    return GetEndResponse.parseFrom(SERVED.call(
        EXPIRY + "GetEnd",
        GetEndRequest.newBuilder()
            .setFunction(map.object().function())
            .setCrdt(selector(map))
            .setField(field)
            .build()));
  }

  private static GetEndResponse endOfObject(String function) throws Exception {
    return GetEndResponse.parseFrom(SERVED.call(
        EXPIRY + "GetObjectEnd",
        GetObjectEndRequest.newBuilder()
            .setObject(ObjectAddress.newBuilder().setFunction(function))
            .build()));
  }

  @Test
  void fieldOfAMap_hasAnEndOfItsOwn() throws Exception {
    CrdtKey map = new CrdtKey(ObjectKey.defaultOf("fields"), "map", CrdtType.OR_MAP);
    FieldSelector.Builder seven = FieldSelector.newBuilder().setKeyNumber(7).setType("PNCOUNTER");
    assertThat(expire(expiry(map).setField(seven).setAfterMs(HOUR))).isFalse();
    Update add =
        new Update.MapUpdate(new Field(Value.of(7), CrdtType.PNCOUNTER), new Update.CounterAdd(1));
    NodeCalls.result(SERVED.node().operations().update(map, add));
    long atMs = System.currentTimeMillis() + HOUR;

    assertThat(expire(expiry(map).setField(seven).setAtMs(atMs))).isTrue();

    assertThat(end(map, seven).getAtMs()).isEqualTo(atMs);
    assertThat(end(map)).isEqualTo(STAYS);
    assertThat(expire(expiry(map).setField(seven))).isTrue();
    assertThat(end(map, seven)).isEqualTo(STAYS);
  }

  @Test
  void fieldWithoutAType_isAKeyOfThePublishedMap() throws Exception {
    CrdtKey map = new CrdtKey(ObjectKey.defaultOf("names"), "map", CrdtType.OR_MAP);
    for (String key : new String[] {"milk", "bread"}) {
      Update set = NameMap.assign(Value.of(key), CrdtType.PNCOUNTER, key);
      NodeCalls.result(SERVED.node().operations().update(map, set));
    }
    FieldSelector.Builder milk = FieldSelector.newBuilder().setKeyString("milk");

    assertThat(expire(expiry(map).setField(milk).setAtMs(1))).isTrue();

    assertThat(end(map, milk).getFound()).isFalse();
    assertThat(end(map, FieldSelector.newBuilder().setKeyString("bread"))).isEqualTo(STAYS);
  }

  @Test
  void objectEnds_withItsLastCrdt_andNotWhereOneStays() throws Exception {
    assertThat(endOfObject("last")).isEqualTo(GetEndResponse.getDefaultInstance());
    long atMs = System.currentTimeMillis() + HOUR;
    for (String name : new String[] {"a", "b", "c"}) {
      NodeCalls.add(SERVED.node(), counter("last", name));
      expire(expiry(counter("last", name)).setAtMs(name.equals("b") ? atMs + HOUR : atMs));
    }
    assertThat(endOfObject("last").getAtMs()).isEqualTo(atMs + HOUR);

    expire(expiry(counter("last", "b")));
    assertThat(endOfObject("last")).isEqualTo(STAYS);

    expire(expiry(counter("last", "b")).setAtMs(1));
    assertThat(endOfObject("last").getAtMs()).isEqualTo(atMs);
  }

  @Test
  void end_isSetToldAndTakenAway() throws Exception {
    CrdtKey counter = counter("some", "counter");
    NodeCalls.add(SERVED.node(), counter);
    assertThat(end(counter)).isEqualTo(STAYS);

    long beforeMs = System.currentTimeMillis();
    assertThat(expire(expiry(counter).setAfterMs(HOUR))).isTrue();
    assertThat(end(counter).getAtMs())
        .isBetween(beforeMs + HOUR, System.currentTimeMillis() + HOUR);
    assertThat(expire(expiry(counter).setAtMs(beforeMs + 2 * HOUR))).isTrue();
    assertThat(end(counter).getAtMs()).isEqualTo(beforeMs + 2 * HOUR);

    assertThat(expire(expiry(counter))).isTrue();
    assertThat(end(counter)).isEqualTo(STAYS);
  }

  @Test
  void whatHasExpired_orWasNeverWritten_isNotFound() throws Exception {
    CrdtKey counter = counter("over", "counter");
    assertThat(expire(expiry(counter).setAfterMs(HOUR))).isFalse();
    NodeCalls.add(SERVED.node(), counter);

    assertThat(expire(expiry(counter).setAtMs(1))).isTrue();

    assertThat(NodeCalls.value(SERVED.node(), counter)).isZero();
    assertThat(end(counter)).isEqualTo(GetEndResponse.getDefaultInstance());
    assertThat(expire(expiry(counter))).isFalse();
  }

  @Test
  void nameOfAnotherType_isRefused() throws Exception {
    NodeCalls.add(SERVED.node(), counter("typed", "name"));
    CrdtKey set = new CrdtKey(ObjectKey.defaultOf("typed"), "name", CrdtType.OR_SET);

    assertThat(SERVED.refusal(EXPIRY + "Expire", expiry(set).build()).getCode())
        .isEqualTo(Code.FAILED_PRECONDITION);
  }

  @Test
  void endOfAnObject_isThatOfAllItHas_butBoundedCounters() throws Exception {
    CrdtKey first = counter("whole", "first");
    CrdtKey second = counter("whole", "second");
    CrdtKey gone = counter("whole", "gone");
    CrdtKey bounded = new CrdtKey(first.object(), "bounded", CrdtType.BOUNDED_COUNTER);
    for (CrdtKey each : new CrdtKey[] {first, second, gone, bounded}) {
      NodeCalls.result(SERVED.node().operations().update(each, new Update.CounterAdd(1)));
    }
    expire(expiry(gone).setAtMs(1));
    long atMs = System.currentTimeMillis() + HOUR;
    ExpireObjectRequest request = ExpireObjectRequest.newBuilder()
        .setObject(ObjectAddress.newBuilder().setFunction("whole"))
        .setAtMs(atMs)
        .build();

    assertThat(ExpireObjectResponse.parseFrom(SERVED.call(EXPIRY + "ExpireObject", request))
            .getCrdts())
        .isEqualTo(2);

    assertThat(end(first).getAtMs()).isEqualTo(atMs);
    assertThat(end(second).getAtMs()).isEqualTo(atMs);
    assertThat(end(bounded))
        .isEqualTo(GetEndResponse.newBuilder().setFound(true).build());
    CrdtKey later = counter("whole", "later");
    NodeCalls.add(SERVED.node(), later);
    assertThat(end(later).hasAtMs()).isFalse();
  }
}

package io.miso.sdk.remote.session;

import static io.miso.sdk.remote.session.CoreFixture.counter;
import static io.miso.sdk.remote.session.CoreFixture.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.grpc.node.v1.SyncScope;
import io.miso.grpc.session.v1.Delivery;
import io.miso.grpc.session.v1.ListObject;
import io.miso.grpc.session.v1.ListObjects;
import io.miso.grpc.session.v1.Page;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Sync;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.remote.session.CoreFixture.Caller;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node never receives a call of a later revision than its own. */
final class OlderNodeCoreTest {
  private static final Element X = Element.of("x");
  private static final CrdtRef LIST = new CrdtRef("object", "jobs", CrdtKind.LIST);

  private final CoreFixture fixture = CoreFixture.create();

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void newCalls_areRefusedAndNotSent_whileOthersProceed(boolean isConnected, boolean hasSequences) {
    fixture.node.hasSequences = hasSequences;
    if (isConnected) {
      fixture.connect();
    }
    List<Caller> refused = newCalls();
    WatchFeed watch =
        new WatchFeed(CoreFixture.CODEC, 1, new Binding.Scope.One(LIST), () -> {}, number -> {});
    fixture.core.watch(watch);
    Caller old = fixture.add(counter("sum"), 2);
    if (!isConnected) {
      fixture.openStream();
      fixture.arriveAtNode();
      fixture.answer();
    }

    assertThat(fixture.sent())
        .singleElement()
        .satisfies(frame -> assertThat(frame.getOperations().getGroupsList()).hasSize(1));
    assertThat(refused)
        .allSatisfy(caller -> assertThat(caller.failure)
            .isInstanceOf(MisoException.InvalidRequest.class)
            .hasMessageEndingWith("upgrade the node"));
    assertThat(watch.next()).isInstanceOf(Feed.Ended.class);
    fixture.exchange();
    assertThat(old.result.getCount()).isEqualTo(2);
  }

  @Test
  void newCallInFlight_isNotResentToAnOlderNodeThatResumesTheSession() {
    fixture.node.revision = 1;
    fixture.connect();
    Caller pop = perform(set("tags"), new Op.Pop(false));
    assertThat(fixture.sent()).hasSize(1);
    fixture.lose();
    fixture.node.revision = 0;

    assertThatThrownBy(fixture::connect).isInstanceOf(ProtocolFault.class);
    fixture.core.faulted("older release", fixture.now);

    assertThat(pop.failure).isInstanceOf(MisoException.Unconfirmed.class);
    fixture.connect();
    assertThat(fixture.core.isIdle()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"SYNC_SCOPE_PARENT", "SYNC_SCOPE_ALL"})
  void scopeBeyondTheSite_isRefusedForANodeOfRevision1(SyncScope scope) {
    fixture.node.revision = 1;
    fixture.connect();
    CrdtRef tags = set("tags");
    Op add = new Op.AddElement(X);
    Delivery delivery = Delivery.newBuilder().setTimeoutMs(1).setScope(scope).build();
    Request.Builder batch = batch(tags, add);
    batch.getBatchBuilder().setDelivery(delivery);
    Request sync =
        Request.newBuilder().setSync(Sync.newBuilder().setScope(scope)).build();

    List<Caller> refused = List.of(
        fixture.perform(
            tags, OperationCodec.encode(add).toBuilder().setDelivery(delivery).build()),
        fixture.ask(tags, batch.build(), true),
        fixture.ask(tags, sync, false));

    assertThat(fixture.sent()).isEmpty();
    assertThat(refused)
        .allSatisfy(caller -> assertThat(caller.failure)
            .isInstanceOf(MisoException.InvalidRequest.class)
            .hasMessageEndingWith("upgrade the node"));
  }

  @Test
  void conditionsAndVersions_areRefusedForANodeOfRevision2() {
    fixture.node.revision = 2;
    fixture.connect();
    CrdtRef tags = set("tags");

    List<Caller> refused = List.of(
        fixture.ask(
            tags, batch(tags, new Op.Require(new Condition.Absent(List.of()))).build(), true),
        fixture.ask(tags, batch(tags, new Op.ReadVersion()).build(), false));

    assertThat(fixture.sent()).isEmpty();
    assertThat(refused)
        .allSatisfy(caller -> assertThat(caller.failure)
            .isInstanceOf(MisoException.InvalidRequest.class)
            .hasMessageEndingWith("upgrade the node"));
  }

  private List<Caller> newCalls() {
    CrdtRef tags = set("tags");
    Op.Read whole = new Op.Read(List.of(), new Op.What.Whole());
    Op.Expire ttl = new Op.Expire(1, 0);
    List<Caller> calls = new ArrayList<>();
    calls.add(perform(LIST, whole));
    for (Op op : List.of(
        new Op.Pop(false),
        new Op.ReadAndRenew(whole, ttl),
        new Op.Lasting(new Op.AddNewElement(X), ttl),
        new Op.UpdateField(new Op.Field(X, CrdtKind.LWW_REGISTER), new Op.AssignIfAbsent(X)),
        new Op.Read(List.of(), new Op.What.Range(null, null, "", true, 0)),
        new Op.Read(List.of(), new Op.What.Range(null, null, "", false, 1)),
        new Op.Transfer("a name", 1),
        new Op.Spread(Op.Spread.Mode.ONCE))) {
      calls.add(perform(tags, op));
    }
    Request.Builder delivered = batch(tags, new Op.AddElement(X));
    delivered.getBatchBuilder().setDelivery(Delivery.getDefaultInstance());
    for (Request.Builder request : List.of(
        delivered,
        batch(LIST, whole),
        batch(tags, new Op.Pop(false)),
        Request.newBuilder().setList(ListObject.newBuilder().setPage(Page.getDefaultInstance())),
        Request.newBuilder().setListObjects(ListObjects.getDefaultInstance()))) {
      calls.add(fixture.ask(tags, request.build(), true));
    }
    return calls;
  }

  private Caller perform(CrdtRef crdt, Op op) {
    return fixture.perform(crdt, OperationCodec.encode(op));
  }

  private static Request.Builder batch(CrdtRef crdt, Op op) {
    return OperationCodec.encode("object", List.of(new Binding.Part(crdt, op)));
  }
}

package io.miso.redis.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import io.miso.redis.Transcript;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Redis commands on the CRDTs that SDKs write. */
class SdkValuesTest {

  private static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";

  private final String function = TestNode.newFunction();
  private final ObjectKey database = ObjectKey.database(function, 0);
  private final NodeOperations operations = TestNode.shared().node().operations();
  private final TestClient client = TestNode.shared().connect(function);

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void counters_areStrings_andKeepTheirTypeWhenIncremented() {
    write("pn", CrdtType.PNCOUNTER, new Update.CounterAdd(5));
    write("g", CrdtType.GCOUNTER, new Update.CounterAdd(5));
    check("""
        TYPE pn => string
        DECRBY pn 7 => -2
        INCR g => 6
        DECR g => WRONGTYPE
        APPEND pn 1 => WRONGTYPE
        INCRBYFLOAT pn 0.5 => WRONGTYPE
        MGET pn g => [-2, 6]
        """);
    assertThat(((PNCounter) read("pn")).value()).isEqualTo(-2);
  }

  @Test
  void registersAndFlags_areReadable_andSetKeepsAnLwwRegister() {
    write("lww", CrdtType.LWW_REGISTER, new Update.RegisterAssign(Value.of(1.5)));
    write("max", CrdtType.MAX_REGISTER, new Update.RegisterAssign(Value.of(7)));
    write(
        "mv", CrdtType.MV_REGISTER, new Update.RegisterAssign(Value.array(List.of(Value.of("a")))));
    write("flag", CrdtType.EW_FLAG, new Update.FlagAssign(true));
    check("""
        MGET lww max mv flag => [1.5, 7, ["a"], true]
        INCR max => WRONGTYPE
        SET lww text => OK
        """);
    assertThat(((LWWRegister) read("lww")).value()).contains(Value.of("text"));
  }

  @Test
  void incrementingAnLwwRegister_keepsItsTtl_andTheSdkCanStillAssignIt() {
    for (String name : List.of("set", "number", "float")) {
      write(name, CrdtType.LWW_REGISTER, new Update.RegisterAssign(Value.of(5)));
    }
    check("""
        SET set text => OK
        INCR set => ERR value is not an integer or out of range
        SET set 1 => OK
        INCR set => 2
        EXPIREAT number 4000000000 => 1
        DECRBY number 7 => -2
        EXPIRETIME number => 4000000000
        INCRBYFLOAT float 0.5 => 5.5
        """);
    write("set", CrdtType.LWW_REGISTER, new Update.RegisterAssign(Value.of(9)));
    check("MGET set number float => [9, -2, 5.5]");
  }

  @Test
  void incrementingARegisterInAMap_assignsTheSum() {
    writeField("number", CrdtType.LWW_REGISTER, new Update.RegisterAssign(Value.of(5)));
    check("""
        HSET map text 1 => 1
        HINCRBY map text 2 => 3
        HINCRBYFLOAT map number 0.5 => 5.5
        """);
    ORMap map = (ORMap) read("map");
    assertThat(map.get(Value.of("text"), LWWRegister.empty()).value()).contains(Value.of("3"));
    assertThat(map.get(Value.of("number"), LWWRegister.empty()).value()).contains(Value.of(5.5));
  }

  @Test
  void fieldsOfAMap_haveTtls_andItsNestedValuesAreCounted() {
    Field counter = new Field(Value.of("n"), CrdtType.PNCOUNTER);
    Field set = new Field(Value.of("s"), CrdtType.OR_SET);
    write("m", CrdtType.OR_MAP, new Update.MapUpdate(counter, new Update.CounterAdd(5)));
    write("m", CrdtType.OR_MAP, new Update.MapUpdate(set, new Update.SetAdd(Value.of(1))));
    check("""
        HEXPIREAT m 4000000000 FIELDS 2 n s => [1, -2]
        HINCRBY m n 1 => 6
        HSETEX m EXAT 4000000001 FIELDS 2 a 1 b 2 => 1
        HSET m a 3 => 0
        HEXPIRETIME m FIELDS 3 n a b => [4000000000, -1, 4000000001]
        OBJECT HIDDEN m => 1
        """);
    assertThat(((ORMap) read("m")).endMs(counter)).isEqualTo(4_000_000_000_000L);
  }

  @Test
  void numbersInSets_matchTheirText() {
    write("or", CrdtType.OR_SET, new Update.SetAdd(Value.of(5)));
    write("or", CrdtType.OR_SET, new Update.SetAdd(Value.of(0.5)));
    write("g", CrdtType.GSET, new Update.SetAdd(Value.of("5")));
    write("rw", CrdtType.RW_SET, new Update.SetAdd(Value.of(5)));
    check("""
        SMISMEMBER or 5 05 0.5 0.50 => [1, 0, 1, 0]
        SINTER or g rw => [5]
        SADD or 5 x => 1
        SREM or 0.5 => 1
        SADD g 6 => 1
        SREM g 6 => WRONGTYPE
        SPOP rw => 5
        SCARD rw => 0
        """);
    assertThat(((ORSet) read("or")).elements())
        .containsExactlyInAnyOrder(Value.of(5), Value.of("x"));
  }

  @Test
  void map_isAHashOfItsCountersAndRegisters() {
    writeField("count", CrdtType.PNCOUNTER, new Update.CounterAdd(1));
    writeField("tags", CrdtType.OR_SET, new Update.SetAdd(Value.of("a")));
    check("""
        TYPE map => hash
        HSET map name Ada => 1
        HINCRBY map count 2 => 3
        HGETALL map => [count, 3, name, Ada]
        HLEN map => 2
        HDEL map name tags => 1
        RENAME map other => ERR cannot copy a map with fields that a hash does not show
        """);
    ORMap map = (ORMap) read("map");
    assertThat(map.keys()).containsExactly(Value.of("count"), Value.of("tags"));
    assertThat(map.get(Value.of("count"), PNCounter.empty()).value()).isEqualTo(3);
  }

  @Test
  void assigningTheOnlyCounterOfAMap_keepsTheTtl() {
    writeField("count", CrdtType.PNCOUNTER, new Update.CounterAdd(1));
    check("""
        EXPIREAT map 4000000000 => 1
        HSET map count text => 0
        HGETALL map => [count, text]
        EXPIRETIME map => 4000000000
        """);
  }

  private void check(String transcript) {
    Transcript.check(client, transcript.replace("WRONGTYPE", WRONG_TYPE));
  }

  private void writeField(String name, CrdtType type, Update update) {
    write("map", CrdtType.OR_MAP, new Update.MapUpdate(new Field(Value.of(name), type), update));
  }

  private void write(String name, CrdtType type, Update update) {
    operations
        .update(new CrdtKey(database, name, type), update)
        .toCompletableFuture()
        .join();
  }

  private Crdt<?> read(String name) {
    return operations.lookup(database, name).toCompletableFuture().join().orElseThrow();
  }
}

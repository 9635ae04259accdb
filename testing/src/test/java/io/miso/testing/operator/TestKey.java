package io.miso.testing.operator;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A key of the workload, and the requests that clients make for it. The methods that change it return true if the node has acknowledged the change.
 *
 * @param expiryMs the Unix time that every write sets as the expiry time, or {@link #NEVER}
 */
record TestKey(Fleet fleet, Scope scope, DataType type, int number, long expiryMs) {
  static final long NEVER = Long.MAX_VALUE;

  String name() {
    return scope.prefix() + type.name().toLowerCase(Locale.ROOT) + "-" + number;
  }

  boolean isExpired() {
    return expiryMs <= fleet.cluster.millis();
  }

  boolean write(Machine machine, int write) {
    if (type.isRedis()) {
      String expiry = expiryMs == NEVER ? "" : "; PEXPIREAT " + name() + " " + expiryMs;
      return redis(machine, type.writeCommand(name(), write) + expiry);
    }
    Update update = expiryMs == NEVER
        ? type.update(write)
        : new Update.Lasting(type.update(write), new Update.Expire(expiryMs, false));
    return sdk(() -> machine.node().operations().update(crdt(), update)).isPresent();
  }

  boolean remove(Machine machine, int write) {
    return redis(machine, type.removeCommand(name(), write));
  }

  boolean delete(Machine machine) {
    return type.isRedis()
        ? redis(machine, "DEL " + name())
        : fleet
            .request(() -> machine.node().operations().delete(crdt().object(), name()))
            .isPresent();
  }

  /** Returns the writes that a client sees, or nothing if the read fails. */
  Optional<List<Integer>> read(Machine machine) {
    Optional<Crdt<?>> state = type.isRedis()
        ? fleet.request(() -> new RedisClient(machine.node(), scope.function()).read(crdt()))
        : sdk(() -> machine.node().operations().read(crdt()));
    return state.map(type::writesIn);
  }

  CrdtKey crdt() {
    ObjectKey object = type.isRedis()
        ? ObjectKey.database(scope.function(), 0)
        : new ObjectKey(scope.function(), scope.prefix() + "object");
    return new CrdtKey(object, name(), type.crdt);
  }

  private boolean redis(Machine machine, String commands) {
    return fleet
        .request(() -> new RedisClient(machine.node(), scope.function()).run(commands))
        .isPresent();
  }

  private Optional<Crdt<?>> sdk(Supplier<CompletionStage<Outcome>> request) {
    return fleet
        .request(request)
        .filter(Outcome.Done.class::isInstance)
        .map(done -> ((Outcome.Done) done).state());
  }
}

package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Operation;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/** What functions do: which run where, and one operation after another. */
final class Workload {
  static final List<String> FUNCTIONS = List.of("sum", "index", "vote");
  private static final String ERASED = "erased";

  /** Texts of 150 to 1,000 characters. */
  private static final int LONG_TEXTS = 40;

  private static final int MORE_THAN_A_TEXT_IS_LONG = 600;

  /** One in so many operations changes an interval. */
  private static final int CALLS_FOR_AN_INTERVAL = 50;

  private final World world;
  private final Random random;
  private final List<CrdtKey> keys = new ArrayList<>();
  private final Set<CrdtKey> used = new HashSet<>();

  Workload(World world) {
    this.world = world;
    this.random = world.random();
    ObjectKey sum = ObjectKey.defaultOf(FUNCTIONS.get(0));
    ObjectKey index = ObjectKey.defaultOf(FUNCTIONS.get(1));
    ObjectKey vote = new ObjectKey(FUNCTIONS.get(2), "object");
    keys.add(new CrdtKey(sum, "total", CrdtType.PNCOUNTER));
    keys.add(new CrdtKey(sum, "grown", CrdtType.GCOUNTER));
    keys.add(new CrdtKey(sum, ERASED, CrdtType.PNCOUNTER));
    keys.add(new CrdtKey(index, "words", CrdtType.OR_SET));
    keys.add(new CrdtKey(index, "seen", CrdtType.GSET));
    keys.add(new CrdtKey(index, "texts", CrdtType.GSET));
    keys.add(new CrdtKey(index, ERASED, CrdtType.OR_SET));
    ObjectKey shop = new ObjectKey(FUNCTIONS.get(1), "shop");
    keys.add(new CrdtKey(shop, "stock", CrdtType.BOUNDED_COUNTER));
    keys.add(new CrdtKey(shop, ERASED, CrdtType.BOUNDED_COUNTER));
    keys.add(new CrdtKey(vote, "votes", CrdtType.PNCOUNTER));
    keys.add(new CrdtKey(vote, "letters", CrdtType.OR_SET));
    keys.add(new CrdtKey(vote, ERASED, CrdtType.MV_REGISTER));
    keys.add(new CrdtKey(vote, "open", CrdtType.EW_FLAG));
  }

  /** Whether the CRDT is deleted now and then, so that its value follows from no simple sentence. */
  static boolean isErased(CrdtKey key) {
    return key.name().equals(ERASED);
  }

  /** Whether nothing is ever taken away. */
  static boolean onlyGrows(CrdtKey key) {
    return !isErased(key)
        && (key.type() == CrdtType.GCOUNTER
            || key.type() == CrdtType.PNCOUNTER
            || key.type() == CrdtType.GSET);
  }

  /** Whether its elements are so long that a few of them make a state that goes in parts. */
  static boolean isLong(String name) {
    return name.equals("texts") || name.equals("letters");
  }

  /** CRDTs that operations were on. */
  Set<CrdtKey> used() {
    return used;
  }

  List<CrdtKey> keys() {
    return keys;
  }

  /** Has each function run on two nodes or more. */
  void spread(List<Place> places) {
    for (String function : FUNCTIONS) {
      int runners = 2 + random.nextInt(places.size() - 1);
      List<Place> rest = new ArrayList<>(places);
      for (int i = 0; i < runners; i++) {
        rest.remove(random.nextInt(rest.size())).functions().add(function);
      }
    }
  }

  /** One operation of a function on a machine where it runs. */
  void step() {
    int chosen = random.nextInt(keys.size() + 1);
    boolean expires = chosen == keys.size();
    CrdtKey key = expires ? Expiring.COUNTER : keys.get(chosen);
    String function = key.object().function();
    List<Place> able = world.places().stream()
        .filter(place -> place.isUp() && place.functions().contains(function))
        .toList();
    if (able.isEmpty()) {
      return;
    }
    NodeLife life = able.get(random.nextInt(able.size())).life();
    if (life != null) {
      life.enter(() -> {
        if (expires) {
          Expiring.operate(world, life);
        } else {
          operate(life, key);
        }
      });
    }
    if (!expires) {
      world.ledger().stillThere(key);
    }
  }

  /** Functions go on calling, as long as they run. */
  void keepCalling() {
    for (Place place : world.places()) {
      NodeLife life = place.life();
      if (life != null) {
        place.functions().forEach(function -> life.enter(() -> life.called(function)));
      }
    }
  }

  private void operate(NodeLife life, CrdtKey key) {
    world.report().operations++;
    used.add(key);
    if (random.nextInt(CALLS_FOR_AN_INTERVAL) == 0) {
      life.objects()
          .setInterval(key.object().function(), Duration.ofMillis(50L * random.nextInt(10)));
    }
    RestoreCheck restore = RestoreCheck.begin(world, life, key);
    switch (random.nextInt(20)) {
      case 0, 1 -> life.read(key, restore::answered);
      case 2 -> SyncCheck.begin(world, life, key.object());
      case 3, 4 -> batch(life, key.object());
      default -> {
        Update update = update(key);
        world.trace().note(() -> life + " does " + update + " on " + key.name());
        life.update(key, update, outcome -> {
          if (outcome instanceof Outcome.Refused refused) {
            world.trace().note(() -> life + " did not do " + update + ": " + refused.message());
          }
          restore.answered(outcome);
          acknowledged(life, key, update, outcome);
        });
      }
    }
  }

  /** All CRDTs of an object at once. */
  private void batch(NodeLife life, ObjectKey object) {
    Map<CrdtKey, Update> updates = new LinkedHashMap<>();
    keys.stream()
        .filter(key -> key.object().equals(object))
        .forEach(key -> updates.put(key, update(key)));
    used.addAll(updates.keySet());
    world.trace().note(() -> life + " does " + updates);
    life.batch(
        updates,
        (key, state) -> {
          world.report().joint++;
          acknowledged(life, key, Objects.requireNonNull(updates.get(key)), state);
        },
        () -> updates.keySet().forEach(world.ledger()::mayBeApplied));
  }

  /** Enters the outcome of an update into the ledger. */
  void acknowledged(NodeLife life, CrdtKey key, Update update, Outcome outcome) {
    if (outcome instanceof Outcome.Done done) {
      acknowledged(life, key, update, done.state());
    } else if (outcome == Operation.UNSAVED) {
      world.ledger().mayBeApplied(key);
    }
  }

  private void acknowledged(NodeLife life, CrdtKey key, Update update, Crdt<?> state) {
    if (key.type() == CrdtType.BOUNDED_COUNTER && update instanceof Update.CounterSubtract sale) {
      world.ledger().sold(key, sale.amount());
    }
    Checks.Change change = world.checks().changeTo(state, update);
    world
        .trace()
        .note(() -> life + " has done " + update + " on " + key.name()
            + (change == null ? ", which changed nothing" : ""));
    if (change != null) {
      world.ledger().acknowledged(life, key, update, change);
    }
  }

  private Update update(CrdtKey key) {
    if (isErased(key) && random.nextInt(8) == 0) {
      return new Update.Delete();
    }
    if (world.variant().spreadsRights()
        && key.type() == CrdtType.BOUNDED_COUNTER
        && random.nextInt(4) == 0) {
      return moveOfRights();
    }
    Value value = isLong(key.name()) ? longText() : Value.of(random.nextInt(12));
    long amount = 1L + random.nextInt(9);
    return switch (key.type()) {
      case GCOUNTER -> new Update.CounterAdd(amount);
      case PNCOUNTER ->
        random.nextInt(3) > 0 ? new Update.CounterAdd(amount) : new Update.CounterSubtract(amount);
      case BOUNDED_COUNTER ->
        random.nextInt(3) > 0 ? new Update.CounterSubtract(amount) : delivery(key);
      case GSET -> new Update.SetAdd(isLong(key.name()) ? value : Value.of(random.nextInt(500)));
      case OR_SET -> random.nextInt(3) > 0 ? new Update.SetAdd(value) : new Update.SetRemove(value);
      case MV_REGISTER -> new Update.RegisterAssign(value);
      default -> new Update.FlagAssign(random.nextBoolean());
    };
  }

  private Update moveOfRights() {
    NodeLife receiver =
        world.places().get(random.nextInt(world.places().size())).life();
    int kind = random.nextInt(8);
    if (kind < 2 && receiver != null) {
      String node = kind == 0 ? receiver.toString() : receiver.identity().id().hex();
      return Update.OfRights.transfer(node, 1L + random.nextInt(9));
    }
    return new Update.Spread(
        switch (kind) {
          case 2, 3 -> Update.Spread.Mode.ONCE;
          case 4 -> Update.Spread.Mode.STOP;
          default -> Update.Spread.Mode.CONTINUOUSLY;
        });
  }

  private Update delivery(CrdtKey key) {
    long amount = world.variant().delivery();
    world.ledger().delivered(key, amount);
    return new Update.CounterAdd(amount);
  }

  private Value longText() {
    int number = random.nextInt(LONG_TEXTS);
    return Value.of(
        (number + " ").repeat(MORE_THAN_A_TEXT_IS_LONG).substring(0, 150 + 20 * number));
  }

  /** The state of a copy that a node holds; empty where it holds none. */
  static Crdt<?> state(NodeLife life, CrdtKey key) {
    var handle = life.table().get(key);
    return handle == null ? key.type().empty() : handle.published().state();
  }
}

package io.miso.redis.zset;

import io.miso.crdt.Crdt;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.sets.SetValue;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An input of {@link SetAlgebra}: a sorted set, or a set whose members have the score 1.
 *
 * @param scores gives null for a member that is absent
 */
record Operand(
    int size,
    Supplier<List<Scored>> members,
    Function<Value, @Nullable Double> scores,
    double weight) {

  static Operand read(Database db, Key key) {
    Crdt<?> state = db.find(key);
    if (state != null && RedisType.of(state.type()) == RedisType.SET) {
      SetValue set = SetValue.of(db, key);
      return new Operand(
          set.size(),
          () -> ComputedList.of(set.members(), member -> new Scored(Values.normalized(member), 1)),
          member -> set.contains(Values.bytes(member)) ? 1.0 : null,
          1);
    }
    ScoredSet set = db.get(key, ScoredSet.empty());
    return new Operand(set.size(), set::members, set::score, 1);
  }

  Operand weighted(double factor) {
    return new Operand(size, members, scores, factor);
  }

  boolean contains(Value member) {
    return scores.apply(member) != null;
  }
}

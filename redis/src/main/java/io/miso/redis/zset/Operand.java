package io.miso.redis.zset;

import io.miso.crdt.Crdt;
import io.miso.crdt.ORSet;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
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
    if (state instanceof ORSet set) {
      return new Operand(
          set.size(),
          () -> set.elements().stream().map(member -> new Scored(member, 1)).toList(),
          member -> set.contains(member) ? 1.0 : null,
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

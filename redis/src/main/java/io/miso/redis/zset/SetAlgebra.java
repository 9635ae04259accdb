package io.miso.redis.zset;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/** One execution of a union, intersection or difference of sorted sets. Its maps are trees, because clients can choose members whose hash codes collide. */
final class SetAlgebra {

  /** The operations on sets. */
  enum Operation {
    UNION,
    INTERSECTION,
    DIFFERENCE
  }

  /** The maximum number of members that one command may visit or look up. A client can name the same large set many times. */
  static final long MAX_STEPS = 20_000_000;

  /** Adding 0 makes -0 equal to 0. */
  private static final Comparator<Scored> ORDER = Comparator.<Scored>comparingDouble(
          each -> each.score() + 0.0)
      .thenComparing(Scored::member, ScoredSet::compareMembers);

  private final Call call;
  private final Operation operation;
  private final List<Operand> operands = new ArrayList<>();
  private final DecodedSize held = new DecodedSize();
  private DoubleBinaryOperator aggregate = SetAlgebra::sum;
  private boolean withScores;
  private long limit;
  private long steps;

  private SetAlgebra(Call call, Operation operation, int countAt, boolean onlyCounts) {
    this.call = call;
    this.operation = operation;
    long count = call.integer(countAt);
    if (count < 1) {
      throw new RedisException(
          "ERR at least 1 input key is needed for '" + call.command().name() + "' command");
    }
    if (count >= call.size() - countAt) {
      throw RedisException.syntax();
    }
    int options = countAt + 1 + (int) count;
    call.keys(countAt + 1, options).forEach(key -> operands.add(Operand.read(call.db(), key)));
    parseOptions(options, onlyCounts);
    if (operation != Operation.DIFFERENCE) {
      // This is also the order in which Redis adds up scores, so the rounding is the same.
      operands.sort(Comparator.comparingInt(Operand::size));
    }
  }

  static Reply read(Call call, Operation operation) {
    SetAlgebra algebra = new SetAlgebra(call, operation, 1, false);
    List<Scored> members = algebra.result();
    members.sort(ORDER);
    return SortedSets.reply(members, algebra.withScores);
  }

  static Reply store(Call call, Operation operation) {
    List<Scored> members = new SetAlgebra(call, operation, 2, false).result();
    return SortedSets.store(call, call.key(1), members, call.command().name());
  }

  static Reply countCommon(Call call) {
    return Reply.of(
        new SetAlgebra(call, Operation.INTERSECTION, 1, true).forEachCommon(each -> {}));
  }

  private void parseOptions(int start, boolean onlyCounts) {
    boolean combinesScores = operation != Operation.DIFFERENCE && !onlyCounts;
    for (int i = start; i < call.size(); i++) {
      String option = call.option(i);
      int rest = call.size() - i - 1;
      if (option.equals("weights") && combinesScores && rest >= operands.size()) {
        for (int each = 0; each < operands.size(); each++) {
          operands.set(each, operands.get(each).weighted(weight(++i)));
        }
      } else if (option.equals("aggregate") && combinesScores && rest > 0) {
        aggregate = aggregate(call.option(++i));
      } else if (option.equals("withscores") && !onlyCounts && !call.command().has(Flag.WRITE)) {
        withScores = true;
      } else if (option.equals("limit") && onlyCounts && rest > 0) {
        limit = call.integer(++i, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
      } else {
        throw RedisException.syntax();
      }
    }
  }

  private double weight(int index) {
    double weight = Numbers.parseDouble(call.arg(index));
    if (Double.isNaN(weight)) {
      throw new RedisException("ERR weight value is not a float");
    }
    return weight;
  }

  /** Unlike {@link Math#min} and {@link Math#max}, the results ignore a score that is NaN. */
  private static DoubleBinaryOperator aggregate(String name) {
    return switch (name) {
      case "sum" -> SetAlgebra::sum;
      case "min" -> (total, score) -> score < total ? score : total;
      case "max" -> (total, score) -> score > total ? score : total;
      default -> throw RedisException.syntax();
    };
  }

  private static double sum(double total, double score) {
    return zeroIfNaN(total + score);
  }

  private static double zeroIfNaN(double score) {
    return Double.isNaN(score) ? 0 : score;
  }

  /** Returns a new list in no particular order. */
  private List<Scored> result() {
    return switch (operation) {
      case UNION -> union();
      case INTERSECTION -> intersection();
      case DIFFERENCE -> difference();
    };
  }

  private List<Scored> union() {
    spend(operands.stream().mapToLong(Operand::size).sum());
    Map<Value, Double> scores = new TreeMap<>();
    for (Operand operand : operands) {
      for (Scored each : operand.members().get()) {
        int before = scores.size();
        scores.merge(
            each.member(), zeroIfNaN(each.score() * operand.weight()), aggregate::applyAsDouble);
        if (scores.size() > before) {
          held.reserve(each.member().weight());
        }
      }
    }
    List<Scored> members = new ArrayList<>(scores.size());
    scores.forEach((member, score) -> members.add(new Scored(member, score)));
    return members;
  }

  private List<Scored> intersection() {
    List<Scored> members = new ArrayList<>();
    forEachCommon(each -> {
      held.reserve(each.member().weight());
      members.add(each);
    });
    return members;
  }

  /** Visits the members that all operands have, up to the limit. Returns their number. */
  private long forEachCommon(Consumer<Scored> visitor) {
    long count = 0;
    for (Scored each : operands.get(0).members().get()) {
      Double score = scoreInAll(each);
      if (score != null) {
        visitor.accept(new Scored(each.member(), score));
        if (++count == limit) {
          break;
        }
      }
    }
    return count;
  }

  /** Returns the aggregated score of a member of the first operand, or null if another operand lacks the member. */
  private @Nullable Double scoreInAll(Scored candidate) {
    double total = zeroIfNaN(candidate.score() * operands.get(0).weight());
    for (int i = 1; i < operands.size(); i++) {
      spend(1);
      Double score = operands.get(i).scores().apply(candidate.member());
      if (score == null) {
        return null;
      }
      total = aggregate.applyAsDouble(total, score * operands.get(i).weight());
    }
    return total;
  }

  private List<Scored> difference() {
    Map<Value, Scored> rest = new TreeMap<>();
    DecodedSize.requireCount(operands.get(0).size());
    DecodedSize first = DecodedSize.ofObjects();
    operands.get(0).members().get().forEach(each -> rest.put(first.hold(each.member()), each));
    for (Operand other : operands.subList(1, operands.size())) {
      spend(Math.min(other.size(), rest.size()));
      if (other.size() < rest.size()) {
        other.members().get().forEach(each -> rest.remove(each.member()));
      } else {
        rest.keySet().removeIf(other::contains);
      }
    }
    rest.keySet().forEach(held::hold);
    return new ArrayList<>(rest.values());
  }

  private void spend(long count) {
    steps += count;
    if (steps > MAX_STEPS) {
      throw new RedisException("ERR the inputs are too large: one command may examine at most "
          + MAX_STEPS + " members");
    }
  }
}

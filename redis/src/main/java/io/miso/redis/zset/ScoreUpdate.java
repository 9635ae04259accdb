package io.miso.redis.zset;

import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.node.engine.types.Edit;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import org.jspecify.annotations.Nullable;

/** One execution of {@code ZADD}, {@code ZINCRBY} or {@code GEOADD}. */
public final class ScoreUpdate {

  private final Call call;
  private boolean onlyNew;
  private boolean onlyExisting;
  private boolean onlyGreater;
  private boolean onlyLess;
  private boolean countsChanged;
  private boolean isIncrement;

  /** The position of the first argument after the options. */
  private int start = 2;

  private ScoreUpdate(Call call) {
    this.call = call;
  }

  /** Parses the options {@code NX}, {@code XX} and {@code CH} after the key. */
  public static ScoreUpdate withBasicOptions(Call call) {
    ScoreUpdate update = new ScoreUpdate(call);
    while (update.start < call.size() && update.acceptBasic(call.option(update.start))) {
      update.start++;
    }
    return update;
  }

  static Reply execute(Call call, boolean isIncrement) {
    ScoreUpdate update = new ScoreUpdate(call);
    update.isIncrement = isIncrement;
    while (update.mayHaveOption() && update.accept(call.option(update.start))) {
      update.start++;
    }
    update.validate();
    double[] scores = new double[(call.size() - update.start) / 2];
    for (int i = 0; i < scores.length; i++) {
      scores[i] = call.real(update.start + 2 * i);
    }
    return update.isIncrement ? update.increment(scores[0]) : update.assign(scores);
  }

  /** Saves the common case, a number, from being converted to a string. */
  private boolean mayHaveOption() {
    return start < call.size() && call.arg(start).length > 0 && call.arg(start)[0] > '9';
  }

  private boolean acceptBasic(String option) {
    switch (option) {
      case "nx" -> onlyNew = true;
      case "xx" -> onlyExisting = true;
      case "ch" -> countsChanged = true;
      default -> {
        return false;
      }
    }
    return true;
  }

  private boolean accept(String option) {
    switch (option) {
      case "gt" -> onlyGreater = true;
      case "lt" -> onlyLess = true;
      case "incr" -> isIncrement = true;
      default -> {
        return acceptBasic(option);
      }
    }
    return true;
  }

  private void validate() {
    int rest = call.size() - start;
    if (rest == 0 || rest % 2 != 0) {
      throw RedisException.syntax();
    }
    if (excludesAll()) {
      throw new RedisException("ERR XX and NX options at the same time are not compatible");
    }
    if ((onlyGreater && onlyLess) || (onlyNew && (onlyGreater || onlyLess))) {
      throw new RedisException("ERR GT, LT, and/or NX options at the same time are not compatible");
    }
    if (isIncrement && rest > 2) {
      throw new RedisException("ERR INCR option supports a single increment-element pair");
    }
  }

  /** Returns the position of the first argument after the options. */
  public int start() {
    return start;
  }

  /** Returns true if both {@code NX} and {@code XX} are given. */
  public boolean excludesAll() {
    return onlyNew && onlyExisting;
  }

  /** Assigns scores. The arguments after the options must form one group per score, in which the member comes last. */
  public Reply assign(double[] scores) {
    Database db = database();
    Key key = call.key(1);
    ScoredSet set = db.get(key, ScoredSet.empty());
    int groupSize = (call.size() - start) / scores.length;
    int added = 0;
    int changed = 0;
    for (int i = 0; i < scores.length; i++) {
      Value member = call.value(start + (i + 1) * groupSize - 1);
      Double old = set.score(member);
      if (allows(old, scores[i])) {
        boolean isChange = old == null || old != scores[i];
        Edit<ScoredSet> edit = SortedSets.assignment(db, member, scores[i]);
        set = isChange ? db.editCurrent(key, set, edit) : db.repeat(key, set, edit);
        added += old == null ? 1 : 0;
        changed += isChange ? 1 : 0;
      }
    }
    if (changed > 0) {
      call.notify(EventClass.SORTED_SET, "zadd", key);
    }
    return Reply.of(countsChanged ? changed : added);
  }

  private Reply increment(double amount) {
    Database db = database();
    Key key = call.key(1);
    Value member = call.value(start + 1);
    ScoredSet set = db.get(key, ScoredSet.empty());
    Double old = set.score(member);
    double sum = old == null ? amount : old + amount;
    if (Double.isNaN(sum) && !onlyNew) {
      throw new RedisException("ERR resulting score is not a number (NaN)");
    }
    if (!allows(old, sum)) {
      return Reply.NULL;
    }
    // An increment that changes nothing still has to keep the member against a concurrent removal.
    Edit<ScoredSet> edit = (state, writer) -> state.increment(writer, db.stamp(), member, amount);
    if (old == null || old != sum) {
      db.editCurrent(key, set, edit);
      call.notify(EventClass.SORTED_SET, "zincr", key);
    } else {
      db.repeat(key, set, edit);
    }
    return new Reply.Real(sum);
  }

  private Database database() {
    if (onlyNew || onlyExisting || onlyGreater || onlyLess) {
      call.db().requireFetch();
    }
    return call.db();
  }

  private boolean allows(@Nullable Double old, double score) {
    if (old == null) {
      return !onlyExisting;
    }
    return !onlyNew && (!onlyGreater || score > old) && (!onlyLess || score < old);
  }
}

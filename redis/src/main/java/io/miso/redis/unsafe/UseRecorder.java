package io.miso.redis.unsafe;

import io.miso.redis.command.Call;
import io.miso.redis.resp.Reply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Recognizes the {@link Pattern} of a command, and samples its key. */
final class UseRecorder {

  /** The way in which a command uses its keys. */
  private enum Role {
    POP,
    WATCH,
    GROUP_READ,
    SET,
    SET_IF_ABSENT,
    /** Redisson counts the holds of a lock in a hash. */
    HASH_INCREMENT,
    READ,
    INCREMENT,
    DELETE
  }

  /** A lock's value is a token. */
  private static final int MAX_TOKEN_BYTES = 128;

  /** A key with a longer TTL that is never deleted is more likely a cache entry than a lock. */
  private static final long MAX_LEASE_MS = 60_000;

  private static final long FNV_PRIME = 0x100000001B3L;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
  private static final Map<String, Role> ROLES = roles();

  private final LockSlots locks = new LockSlots();
  private KeySample sample = new KeySample();

  private static Map<String, Role> roles() {
    Map<Role, List<String>> commands = Map.of(
        Role.POP,
        List.of(
            "lpop",
            "rpop",
            "blpop",
            "brpop",
            "lmpop",
            "blmpop",
            "lmove",
            "blmove",
            "rpoplpush",
            "brpoplpush",
            "zpopmin",
            "zpopmax",
            "bzpopmin",
            "bzpopmax",
            "zmpop",
            "bzmpop",
            "spop"),
        Role.WATCH,
        List.of("watch"),
        Role.GROUP_READ,
        List.of("xreadgroup", "xclaim", "xautoclaim"),
        Role.SET,
        List.of("set"),
        Role.SET_IF_ABSENT,
        List.of("setnx"),
        Role.HASH_INCREMENT,
        List.of("hincrby"),
        Role.READ,
        List.of("get", "getex", "hget", "hgetall"),
        Role.INCREMENT,
        List.of("incr", "incrby", "decr", "decrby"),
        Role.DELETE,
        List.of("del", "unlink", "getdel"));
    Map<String, Role> roles = new HashMap<>();
    commands.forEach((role, names) -> names.forEach(name -> roles.put(name, role)));
    return roles;
  }

  KeySample sample() {
    return sample;
  }

  /** Returns the sample, and begins an empty one. */
  KeySample rotate() {
    KeySample last = sample;
    sample = new KeySample();
    return last;
  }

  void executed(Call call, Reply reply) {
    Role role = ROLES.get(call.command().name());
    if (role == null || reply instanceof Reply.Failure) {
      return;
    }
    switch (role) {
      case POP -> addFirstKey(call, Pattern.QUEUE);
      case WATCH -> addFirstKey(call, Pattern.COMPARE_AND_SET);
      case GROUP_READ -> addFirstKey(call, Pattern.CONSUMER_GROUP);
      case SET -> {
        if (reply instanceof Reply.Status && hasNx(call)) {
          acquire(call);
        }
      }
      case SET_IF_ABSENT -> {
        if (isOne(reply)) {
          acquire(call);
        }
      }
      case HASH_INCREMENT -> {
        if (call.isInScript() && isOne(reply)) {
          locks.acquired(hash(call, 1));
        }
      }
      case READ -> {
        // The script that releases a lock reads its token.
        if (!call.isInScript()) {
          locks.used(hash(call, 1));
        }
      }
      case INCREMENT -> locks.used(hash(call, 1));
      case DELETE -> {
        if (locks.isLock(hash(call, 1))) {
          add(call, 1, Pattern.LOCK);
        }
      }
    }
  }

  private static boolean isOne(Reply reply) {
    return reply instanceof Reply.Int number && number.value() == 1;
  }

  private static boolean hasNx(Call call) {
    for (int i = 3; i < call.size(); i++) {
      byte[] option = call.arg(i);
      if (option.length == 2 && (option[0] | ' ') == 'n' && (option[1] | ' ') == 'x') {
        return true;
      }
    }
    return false;
  }

  private void acquire(Call call) {
    if (call.arg(2).length <= MAX_TOKEN_BYTES) {
      long hash = hash(call, 1);
      // A lock that is left to expire shows when it is acquired again.
      if (locks.isLock(hash) && hasShortTtl(call)) {
        add(call, 1, Pattern.LOCK);
      }
      locks.acquired(hash);
    }
  }

  private static boolean hasShortTtl(Call call) {
    for (int i = 3; i < call.size() - 1; i++) {
      String option = call.option(i);
      if (option.equals("px") || option.equals("ex")) {
        return call.integer(i + 1) <= (option.equals("px") ? MAX_LEASE_MS : MAX_LEASE_MS / 1000);
      }
    }
    return false;
  }

  private void addFirstKey(Call call, Pattern pattern) {
    List<Integer> positions = call.command().keys().positions(call.args());
    if (!positions.isEmpty()) {
      add(call, positions.get(0), pattern);
    }
  }

  private void add(Call call, int position, Pattern pattern) {
    sample.add(
        new KeySample.Group(call.client().function(), pattern),
        mix(hash(call, position) + pattern.label.hashCode()),
        call.arg(position));
  }

  /** Returns a hash of a key with its function and database, which is equal on all nodes. */
  private static long hash(Call call, int position) {
    long hash = mix(31L * call.client().function().hashCode() + call.db().index());
    for (byte each : call.arg(position)) {
      hash = (hash ^ each) * FNV_PRIME;
    }
    return mix(hash);
  }

  private static long mix(long value) {
    long product = (value ^ (value >>> 32)) * GOLDEN_RATIO;
    return product ^ (product >>> 29);
  }
}

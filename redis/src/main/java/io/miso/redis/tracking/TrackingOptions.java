package io.miso.redis.tracking;

import io.miso.grpc.replication.v1.ClientTracking.Mode;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The options of {@code CLIENT TRACKING ON}.
 *
 * @param redirect the id of the client that gets the invalidations, or 0
 * @param prefixes with one character per byte; empty unless the mode is {@code BCAST}
 */
public record TrackingOptions(Mode mode, long redirect, boolean isNoLoop, List<String> prefixes) {

  /** The maximum number of prefixes of a client. */
  static final int MAX_PREFIXES = 1024;

  /** The cost of matching a key can grow with the square of this length. */
  static final int MAX_PREFIX_BYTES = 256;

  /** Parses the arguments after {@code ON} or {@code OFF}. */
  public static TrackingOptions parse(Call call) {
    Mode mode = Mode.DEFAULT;
    long redirect = 0;
    boolean isNoLoop = false;
    List<String> prefixes = new ArrayList<>();
    int next = 3;
    while (next < call.size()) {
      String option = call.option(next++);
      boolean hasValue = next < call.size();
      if (option.equals("redirect") && hasValue) {
        if (redirect != 0) {
          throw new RedisException("ERR A client can only redirect to a single other client");
        }
        redirect = call.integer(next++);
      } else if (option.equals("prefix") && hasValue) {
        prefixes.add(call.text(next++));
      } else if (option.equals("noloop")) {
        isNoLoop = true;
      } else {
        mode = combine(mode, mode(option));
      }
    }
    if (mode != Mode.BCAST && !prefixes.isEmpty()) {
      throw new RedisException("ERR PREFIX option requires BCAST mode to be enabled");
    }
    return new TrackingOptions(
        mode,
        redirect,
        isNoLoop,
        mode == Mode.BCAST && prefixes.isEmpty() ? List.of("") : prefixes);
  }

  private static Mode mode(String option) {
    return switch (option) {
      case "bcast" -> Mode.BCAST;
      case "optin" -> Mode.OPTIN;
      case "optout" -> Mode.OPTOUT;
      default -> throw RedisException.syntax();
    };
  }

  private static Mode combine(Mode first, Mode second) {
    if (first == Mode.DEFAULT || first == second) {
      return second;
    }
    throw new RedisException(
        first == Mode.BCAST || second == Mode.BCAST
            ? "ERR OPTIN and OPTOUT are not compatible with BCAST"
            : "ERR You can't use both OPTIN and OPTOUT");
  }

  /** Throws unless a client that already has some prefixes may add those of these options. */
  void checkPrefixes(Collection<String> existing) {
    if (existing.size() + prefixes.size() > MAX_PREFIXES) {
      throw new RedisException("ERR a client can track at most " + MAX_PREFIXES + " prefixes");
    }
    for (int i = 0; i < prefixes.size(); i++) {
      String prefix = prefixes.get(i);
      if (prefix.length() > MAX_PREFIX_BYTES) {
        throw new RedisException("ERR a prefix can have at most " + MAX_PREFIX_BYTES + " bytes");
      }
      if (!existing.contains(prefix)) {
        existing.forEach(other -> checkOverlap(prefix, "an existing", other));
      }
      prefixes
          .subList(i + 1, prefixes.size())
          .forEach(other -> checkOverlap(prefix, "another provided", other));
    }
  }

  private static void checkOverlap(String prefix, String kind, String other) {
    if (prefix.startsWith(other) || other.startsWith(prefix)) {
      throw new RedisException("ERR Prefix '" + prefix + "' overlaps with " + kind + " prefix '"
          + other + "'. Prefixes for a single client must not overlap.");
    }
  }
}

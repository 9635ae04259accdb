package io.miso.node.security;

import io.miso.node.operation.NodeOperations;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes clients of the function port. While functions without tokens are
 * still served, it refuses no client and only reports those that it would refuse. Thread-safe.
 */
public final class Guard {
  private static final Logger LOG = LoggerFactory.getLogger(Guard.class);
  private static final String BEARER = "bearer ";
  private static final String BASIC = "basic ";
  private static final int MOST_KNOWN = 10_000;
  private static final int MOST_TOLD = 100;
  private static final Duration LATELY = Duration.ofMinutes(10);

  /** A kind of access. */
  enum Right {
    READ,
    WRITE,
    /** Node-wide operations. */
    OPERATE
  }

  /** A request that was served, but would have been refused. */
  private record Tolerated(String refusal, Instant last) {}

  /** A cache of verified tokens, because verifying a signature costs as much as many operations. */
  private record Known(Credentials credentials, Map<String, Caller> callers) {}

  private final @Nullable SecurityFiles files;
  private final boolean refuses;
  private final InstantSource clock;
  private final byte[] operatorToken;
  private final RejectionLog rejections = new RejectionLog(LOG, "rejected a client");
  private final Map<String, Tolerated> tolerated = new ConcurrentHashMap<>();
  private volatile @Nullable Known known;

  private Guard(
      @Nullable SecurityFiles files, boolean refuses, String operatorToken, InstantSource clock) {
    this.files = files;
    this.refuses = refuses;
    this.operatorToken = operatorToken.getBytes(StandardCharsets.UTF_8);
    this.clock = clock;
  }

  /** Returns a guard that allows everything without authentication. */
  public static Guard open() {
    return new Guard(null, false, "", InstantSource.system());
  }

  /**
   * Returns a guard that checks tokens.
   *
   * @param refuses whether unauthorized clients are refused rather than only reported
   * @param operatorToken a token with all permissions, for users who can read the node's files;
   *     empty for none
   */
  public static Guard of(
      SecurityFiles files, boolean refuses, String operatorToken, InstantSource clock) {
    return new Guard(files, refuses, operatorToken, clock);
  }

  /** Returns whether callers are authenticated. */
  public boolean isOn() {
    return files != null;
  }

  /** Returns the function that the caller's token names, or empty if it is unknown. */
  public String provenName(Caller caller) {
    return isOn() ? caller.name() : "";
  }

  /**
   * Authenticates a caller.
   *
   * @param authorization the {@code authorization} header, or empty
   */
  public Caller caller(String authorization) {
    SecurityFiles present = files;
    if (present == null) {
      return Caller.OPERATOR;
    }
    Known now = known(present.credentials());
    // Keyed by the whole header: HTTP/2 repeats the same string, whose hash code is cached.
    Caller before = now.callers().get(authorization);
    if (before != null) {
      // Verified against the same credentials, so only its expiry needs checking.
      @Nullable
      String refusal = clock.instant().isBefore(before.ends()) ? null : refusal(now, before);
      return refusal == null ? before : Caller.nobody(refusal);
    }
    String token = token(authorization);
    if (token.isEmpty()) {
      return Caller.nobody(
          "no token was sent: create one with 'miso ca function' and set MISO_TOKEN_FILE to its path");
    }
    if (operatorToken.length > 0
        && MessageDigest.isEqual(operatorToken, token.getBytes(StandardCharsets.UTF_8))) {
      return Caller.OPERATOR;
    }
    Caller caller = new TokenRule(now.credentials()).caller(token, clock.instant());
    if (!caller.isNobody() && authorization.length() <= 2 * token.length()) {
      if (now.callers().size() >= MOST_KNOWN) {
        now.callers().clear();
      }
      now.callers().put(authorization, caller);
    }
    return caller;
  }

  /**
   * Returns the holder of a token.
   *
   * @param token empty for none
   */
  public Caller holder(String token) {
    return caller(BEARER + token);
  }

  /**
   * Extracts a bearer token, or a browser's basic-auth password. Returns empty if there is none.
   */
  private static String token(String authorization) {
    if (authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      try {
        String typed = new String(
            Base64.getDecoder().decode(authorization.substring(BASIC.length()).strip()),
            StandardCharsets.UTF_8);
        return typed.substring(typed.indexOf(':') + 1).strip();
      } catch (IllegalArgumentException e) {
        return "";
      }
    }
    return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? authorization.substring(BEARER.length()).strip()
        : "";
  }

  /** Returns why the caller may not open a session for a function, or null if it may. */
  public @Nullable String mayUse(Caller caller, String function) {
    return refusal(caller, Right.READ, function);
  }

  /** Returns whether the caller may write a function's objects. */
  public boolean mayChange(Caller caller, String function) {
    return !refuses || caller.mayWrite(function);
  }

  /**
   * Like {@link #mayUse}, for an admitted caller whose token may since have expired or been
   * revoked.
   */
  public @Nullable String leave(Caller caller, String function) {
    SecurityFiles present = files;
    @Nullable
    String ended =
        present == null || caller.isNobody() ? null : refusal(known(present.credentials()), caller);
    return mayUse(ended == null ? caller : Caller.nobody(ended), function);
  }

  private @Nullable String refusal(Known now, Caller caller) {
    return new TokenRule(now.credentials()).refusal(caller, clock.instant());
  }

  @SuppressWarnings(
      "ReferenceEquality") // identity suffices; comparing all files costs more than a call
  private Known known(Credentials latest) {
    Known before = known;
    if (before != null && before.credentials() == latest) {
      return before;
    }
    Known renewed = new Known(latest, new ConcurrentHashMap<>());
    known = renewed;
    return renewed;
  }

  /**
   * Requires an authenticated caller.
   *
   * @throws NotAllowedException if the caller is unauthenticated and this guard refuses such
   *     callers
   */
  public void admit(Caller caller) {
    if (refuses && caller.isNobody()) {
      String refusal = "not allowed: " + caller.fault();
      rejections.warn(refusal);
      throw new NotAllowedException(refusal, true);
    }
  }

  /** Returns whether the caller may perform node-wide operations. Unlike {@link #refusalOfOperator}, it reports nothing. */
  public boolean mayOperate(Caller caller) {
    return !refuses || caller.isOperator();
  }

  /** Returns why the caller may not perform node-wide operations, or empty if it may. */
  public Optional<String> refusalOfOperator(Caller caller) {
    return Optional.ofNullable(refusal(caller, Right.OPERATE, ""));
  }

  /** Returns the node's operations, restricted to the caller's permissions. */
  public NodeOperations guarded(NodeOperations node, Supplier<Caller> caller) {
    return files == null ? node : new GuardedOperations(node, this, caller);
  }

  /**
   * Returns the functions that were recently served without authorization, sorted, each with the
   * latest reason why it would have been refused.
   */
  public Map<String, String> tolerated() {
    Instant since = clock.instant().minus(LATELY);
    tolerated.values().removeIf(each -> each.last().isBefore(since));
    Map<String, String> refusals = new TreeMap<>();
    tolerated.forEach((function, each) -> refusals.put(function, each.refusal()));
    return refusals;
  }

  /**
   * Authorizes an access.
   *
   * @param function the function whose objects are accessed, or empty for none
   * @return the reason for the refusal, or null if the access is allowed
   */
  @Nullable
  String refusal(Caller caller, Right right, String function) {
    boolean may = switch (right) {
      case READ -> caller.mayRead(function);
      case WRITE -> caller.mayWrite(function);
      case OPERATE -> caller.isOperator();
    };
    if (may) {
      return null;
    }
    String refusal = "not allowed: " + words(caller, right, function);
    if (refuses) {
      rejections.warn(refusal);
      return refusal;
    }
    if (tolerated.size() < MOST_TOLD || tolerated.containsKey(function)) {
      tolerated.put(function, new Tolerated(refusal, clock.instant()));
    }
    return null;
  }

  private static String words(Caller caller, Right right, String function) {
    if (caller.isNobody()) {
      return caller.fault();
    }
    String who = "the token of '" + caller.name() + "' ";
    return switch (right) {
      case READ -> who + "does not grant reading objects of '" + function + "'";
      case WRITE -> who + "does not grant changing objects of '" + function + "'";
      case OPERATE ->
        who + "is not an operator token; create one with 'miso ca function --write \"*\"'";
    };
  }
}

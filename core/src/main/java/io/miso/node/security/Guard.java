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
 * Who may do what at the port for functions: finds out who calls, and decides. While functions without tokens are served too, it tells of those that would be refused, and refuses nobody.
 * Thread-safe.
 */
public final class Guard {
  private static final Logger LOG = LoggerFactory.getLogger(Guard.class);
  private static final String BEARER = "bearer ";
  private static final String BASIC = "basic ";
  private static final int MOST_KNOWN = 10_000;
  private static final int MOST_TOLD = 100;
  private static final Duration LATELY = Duration.ofMinutes(10);

  /** What somebody wants to do. */
  enum Right {
    READ,
    WRITE,
    /** What concerns the node as a whole. */
    OPERATE
  }

  /** What would have been refused. */
  private record Tolerated(String refusal, Instant last) {}

  /** Tokens by which somebody called, since checking a signature takes as long as many operations. */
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

  /** Where everybody may do everything, and nobody is asked who it is. */
  public static Guard open() {
    return new Guard(null, false, "", InstantSource.system());
  }

  /**
   * Where functions have tokens.
   *
   * @param refuses whether those without are refused, not only told of
   * @param operatorToken with which whoever can read the node's files may do everything; empty where there is none
   */
  public static Guard of(
      SecurityFiles files, boolean refuses, String operatorToken, InstantSource clock) {
    return new Guard(files, refuses, operatorToken, clock);
  }

  /** Whether it looks at who calls. */
  public boolean isOn() {
    return files != null;
  }

  /** The function that somebody has a token of; empty where nobody knows. */
  public String provenName(Caller caller) {
    return isOn() ? caller.name() : "";
  }

  /**
   * Who calls.
   *
   * @param authorization the header of that name; empty where there is none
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
      // It counted by the same reading of the files; nothing but its end can have come since.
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

  /** That of a program, or the password that somebody typed into a browser; empty where there is none. */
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

  /** Why somebody may not have a session for a function; null where it may. */
  public @Nullable String mayUse(Caller caller, String function) {
    return refusal(caller, Right.READ, function);
  }

  /** Whether somebody may change objects of a function. */
  public boolean mayChange(Caller caller, String function) {
    return !refuses || caller.mayWrite(function);
  }

  /** As {@link #mayUse}, of somebody who was let in: its token may have ended, or been revoked. */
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
      "ReferenceEquality") // of the same reading; to compare all files takes longer than a call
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
   * Lets somebody in who has to be somebody.
   *
   * @throws NotAllowedException where it is nobody, and is refused
   */
  public void admit(Caller caller) {
    if (refuses && caller.isNobody()) {
      String refusal = "not allowed: " + caller.fault();
      rejections.warn(refusal);
      throw new NotAllowedException(refusal, true);
    }
  }

  /** Why somebody may not do what concerns the node as a whole; empty where it may. */
  public Optional<String> refusalOfOperator(Caller caller) {
    return Optional.ofNullable(refusal(caller, Right.OPERATE, ""));
  }

  /** What a node does, for somebody who calls: no more than it may. */
  public NodeOperations guarded(NodeOperations node, Supplier<Caller> caller) {
    return files == null ? node : new GuardedOperations(node, this, caller);
  }

  /** Functions that were served lately although nobody proved that it may, sorted, each with what was wrong last. */
  public Map<String, String> tolerated() {
    Instant since = clock.instant().minus(LATELY);
    tolerated.values().removeIf(each -> each.last().isBefore(since));
    Map<String, String> refusals = new TreeMap<>();
    tolerated.forEach((function, each) -> refusals.put(function, each.refusal()));
    return refusals;
  }

  /**
   * Whether somebody may do something.
   *
   * @param function whose objects it is about; empty where it is about none
   * @return why it may not; null where it may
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

package io.miso.node.security;

import io.miso.node.operation.ObjectKey;
import java.security.PublicKey;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The identity and permissions of a client of the function port, according to its token.
 *
 * @param name the client's function or the operator's name; used in logs and to find its own
 *     objects
 * @param reads other functions whose objects it may read; {@link #ALL} for all
 * @param writes other functions whose objects it may read and write
 * @param token the id by which the token can be revoked, or empty
 * @param signedBy the key that verified the token, or null if there is no signed token
 * @param ends the token's expiry time
 * @param fault the message for the client if authentication failed, and otherwise empty
 */
public record Caller(
    String name,
    Set<String> reads,
    Set<String> writes,
    String token,
    @Nullable PublicKey signedBy,
    Instant ends,
    String fault) {
  static final String ALL = "*";

  /** A caller with all permissions: an operator, or any client if authentication is off. */
  public static final Caller OPERATOR =
      new Caller("operator", Set.of(), Set.of(ALL), "", null, Instant.MAX, "");

  /** An unauthenticated caller. */
  public static final Caller UNKNOWN = nobody("the caller is not authenticated");

  /** Returns a caller whose authentication failed. */
  static Caller nobody(String fault) {
    return new Caller("", Set.of(), Set.of(), "", null, Instant.MAX, fault);
  }

  public boolean isNobody() {
    return !fault.isEmpty();
  }

  /** Returns whether the caller may perform node-wide operations. */
  public boolean isOperator() {
    return writes.contains(ALL);
  }

  /** Returns whether the caller may read and write a function's objects. */
  public boolean mayWrite(String function) {
    if (function.equals(ObjectKey.TRIGGER_FUNCTION)) {
      return isOperator();
    }
    return !isNobody()
        && (name.equals(function) || writes.contains(function) || writes.contains(ALL));
  }

  /** Returns whether the caller may read a function's objects. */
  public boolean mayRead(String function) {
    return mayWrite(function) || reads.contains(function) || reads.contains(ALL);
  }
}

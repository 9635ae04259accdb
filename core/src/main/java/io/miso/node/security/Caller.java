package io.miso.node.security;

import java.security.PublicKey;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who calls at the port for functions, as its token says.
 *
 * @param name its function, or what an operator is called; for logs and for its own objects
 * @param reads functions whose objects it may read besides; {@link #ALL} for all
 * @param writes the same, to read and to change
 * @param token by which the token can be revoked; empty where it has none
 * @param signedBy the key that its token counts by; null where it has no token in that form
 * @param ends when its token does
 * @param fault why it is nobody, in words for whoever calls; empty where it is somebody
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

  /** May do everything: an operator, or anybody where nobody has to prove anything. */
  public static final Caller OPERATOR =
      new Caller("operator", Set.of(), Set.of(ALL), "", null, Instant.MAX, "");

  /** Of whom nothing is known. */
  public static final Caller UNKNOWN = nobody("the caller is not authenticated");

  /** Somebody who proves nothing. */
  static Caller nobody(String fault) {
    return new Caller("", Set.of(), Set.of(), "", null, Instant.MAX, fault);
  }

  public boolean isNobody() {
    return !fault.isEmpty();
  }

  /** Whether it may do all that concerns the node as a whole. */
  public boolean isOperator() {
    return writes.contains(ALL);
  }

  /** Whether it may change objects of a function, and read them. */
  public boolean mayWrite(String function) {
    return !isNobody()
        && (name.equals(function) || writes.contains(function) || writes.contains(ALL));
  }

  /** Whether it may read objects of a function. */
  public boolean mayRead(String function) {
    return mayWrite(function) || reads.contains(function) || reads.contains(ALL);
  }
}

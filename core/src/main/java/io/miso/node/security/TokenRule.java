package io.miso.node.security;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.codec.JsonText;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Verifies tokens: JSON Web Tokens (RFC 7519) that are signed with one of the cluster's Ed25519
 * keys. A reason for a rejection never quotes the token.
 */
final class TokenRule {
  static final String ALGORITHM = "EdDSA";
  private static final int LONGEST = 8_192;

  /** Issuers often set {@code nbf} to their current time, and their clock may be ahead. */
  private static final Duration NOT_BEFORE_LEEWAY = Duration.ofMinutes(1);

  /** The reason why a token is invalid. */
  private static final class Fault extends Exception {
    private static final long serialVersionUID = 1;

    Fault(String message) {
      super(message, null, false, false);
    }
  }

  private final Credentials own;

  TokenRule(Credentials own) {
    this.own = own;
  }

  /** Returns the holder of a token, or an unauthenticated caller if the token is invalid. */
  Caller caller(String token, Instant now) {
    try {
      Caller caller = read(token, now);
      @Nullable String refused = refusal(caller, now);
      return refused == null ? caller : Caller.nobody(refused);
    } catch (Fault fault) {
      return Caller.nobody(String.valueOf(fault.getMessage()));
    }
  }

  /** Returns why a previously valid token is now invalid, or null if it is still valid. */
  @Nullable
  String refusal(Caller caller, Instant now) {
    if (!now.isBefore(caller.ends())) {
      return "the token expired at " + caller.ends() + RejectionLog.clock(now);
    }
    if (own.revoked().containsToken(caller.token())) {
      return "the token is revoked";
    }
    return caller.signedBy() == null || own.tokenKeys().contains(caller.signedBy())
        ? null
        : "the token is not signed by a key in " + Credentials.TOKEN_KEYS;
  }

  private Caller read(String token, Instant now) throws Fault {
    String[] parts = token.length() > LONGEST ? new String[0] : token.split("\\.", -1);
    if (parts.length != 3) {
      throw new Fault("the token is not a JSON Web Token");
    }
    ObjectValue header = object(parts[0]);
    if (!text(header, "alg").equals(ALGORITHM) || header.members().containsKey("crit")) {
      throw new Fault("the token must have alg EdDSA (Ed25519) and no crit header");
    }
    PublicKey key = signer(parts);
    ObjectValue claims = object(parts[1]);
    String name = text(claims, "sub");
    if (name.isEmpty()) {
      throw new Fault("the token has no sub claim, which names the function");
    }
    List<String> clusters = CertificateNames.clusters(own.chain().get(0));
    if (Collections.disjoint(texts(claims, "aud"), clusters)) {
      throw new Fault("the token is for another cluster or site: its aud claim must contain "
          + String.join(" or ", clusters));
    }
    requireStarted(time(claims, "nbf", Instant.MIN), now);
    return new Caller(
        name,
        texts(claims, "read"),
        texts(claims, "write"),
        RevocationList.normalize(text(claims, "jti")),
        key,
        time(claims, "exp", Instant.MAX),
        "");
  }

  private PublicKey signer(String[] parts) throws Fault {
    byte[] signed = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
    byte[] signature = bytes(parts[2]);
    for (PublicKey key : own.tokenKeys()) {
      try {
        Signature check = Signature.getInstance("Ed25519");
        check.initVerify(key);
        check.update(signed);
        if (check.verify(signature)) {
          return key;
        }
      } catch (GeneralSecurityException e) {
        // A malformed signature does not match this key.
      }
    }
    throw new Fault("the token is not signed by a key in " + Credentials.TOKEN_KEYS);
  }

  /**
   * Checks {@code nbf}, unless the clock is evidently wrong because it is earlier than the start of
   * the node's own certificate. Machines without a battery-backed clock start in 1970.
   */
  private void requireStarted(Instant notBefore, Instant now) throws Fault {
    boolean isClockSet = !now.isBefore(own.chain().get(0).getNotBefore().toInstant());
    if (isClockSet && now.plus(NOT_BEFORE_LEEWAY).isBefore(notBefore)) {
      throw new Fault("the token is not valid before " + notBefore + RejectionLog.clock(now));
    }
  }

  private static Instant time(ObjectValue claims, String claim, Instant absent) throws Fault {
    @Nullable Value time = claims.members().get(claim);
    if (time == null) {
      return absent;
    }
    if (time instanceof Value.Whole seconds) {
      return Instant.ofEpochSecond(Math.min(
          Instant.MAX.getEpochSecond(), Math.max(Instant.MIN.getEpochSecond(), seconds.value())));
    }
    if (time instanceof Value.Real seconds && Math.abs(seconds.value()) < Long.MAX_VALUE / 1e3) {
      return Instant.ofEpochMilli((long) (seconds.value() * 1e3));
    }
    throw new Fault("the token's " + claim + " claim must be a number of seconds since 1970");
  }

  private static String text(ObjectValue of, String member) throws Fault {
    @Nullable Value value = of.members().get(member);
    if (value == null) {
      return "";
    }
    if (value instanceof Value.Text text) {
      return text.value();
    }
    throw new Fault("the token's " + member + " must be a string");
  }

  /** Reads a claim that is a string or an array of strings. */
  private static Set<String> texts(ObjectValue of, String member) throws Fault {
    @Nullable Value value = of.members().get(member);
    if (value == null) {
      return Set.of();
    }
    Set<String> texts = new HashSet<>();
    for (Value each : value instanceof ArrayValue array ? array.elements() : List.of(value)) {
      if (!(each instanceof Value.Text text)) {
        throw new Fault("the token's " + member + " must be a string or a list of strings");
      }
      texts.add(text.value());
    }
    return Set.copyOf(texts);
  }

  private static ObjectValue object(String encoded) throws Fault {
    try {
      return (ObjectValue) JsonText.object(new String(bytes(encoded), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      throw new Fault("the token is not a JSON Web Token");
    }
  }

  private static byte[] bytes(String encoded) throws Fault {
    try {
      return Base64.getUrlDecoder().decode(encoded);
    } catch (IllegalArgumentException e) {
      throw new Fault("the token is not a JSON Web Token");
    }
  }
}

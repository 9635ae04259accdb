package io.miso.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The claims of tokens that other programs sign. */
class TokenRuleTest {
  private static final Instant NOW = Instant.parse("2030-06-01T13:14:15Z");
  private static final String CLOCK = "; this node's clock reads 2030-06-01T13:14:15Z";

  private final KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
  private final TokenRule rule;

  TokenRuleTest() throws GeneralSecurityException {
    TestCertificate own = TestCertificate.root("root", 2020, 2050)
        .sign("own", 2025, 2035, TestCertificate.names("a.example", "edge"));
    rule = new TokenRule(new Credentials(
        List.of(own.certificate()),
        own.keys().getPrivate(),
        Set.of(),
        Set.of(keys.getPublic()),
        new RevocationList(Set.of("ab12"))));
  }

  /** Returns why a token with these claims is rejected; empty if it is accepted. */
  private String rejection(String claims, Instant now) throws GeneralSecurityException {
    String json = "{'sub':'f'," + (claims.contains("'aud'") ? "" : "'aud':'edge',") + claims + "}";
    String signed = encode("{\"alg\":\"EdDSA\",\"kid\":\"1\"}".getBytes(UTF_8)) + "."
        + encode(json.replace('\'', '"').getBytes(UTF_8));
    Signature signature = Signature.getInstance("Ed25519");
    signature.initSign(keys.getPrivate());
    signature.update(signed.getBytes(UTF_8));
    return rule.caller(signed + "." + encode(signature.sign()), now).fault();
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static long in(int seconds) {
    return NOW.getEpochSecond() + seconds;
  }

  @Test
  void token_isRejectedFromItsExpiryOn() throws Exception {
    assertThat(rejection("'exp':" + in(0) + ".5", NOW)).isEmpty();
    assertThat(rejection("'exp':" + in(0), NOW))
        .isEqualTo("the token expired at 2030-06-01T13:14:15Z" + CLOCK);
  }

  @Test
  void token_isRejectedUntilAMinuteBeforeItsStart() throws Exception {
    assertThat(rejection("'nbf':" + in(60), NOW)).isEmpty();
    assertThat(rejection("'nbf':" + in(61), NOW))
        .isEqualTo("the token is not valid before 2030-06-01T13:15:16Z" + CLOCK);
  }

  @Test
  void nodeWhoseClockIsNotSet_ignoresTheStart() throws Exception {
    assertThat(rejection("'nbf':" + in(0) + ",'iat':" + in(0), Instant.EPOCH)).isEmpty();
  }

  @Test
  void audience_mayBeAnyNameOfTheNode() throws Exception {
    assertThat(rejection("'aud':['other','edge'],'iss':'vault'", NOW)).isEmpty();
    assertThat(rejection("'aud':'a.example'", NOW)).isEmpty();
    assertThat(rejection("'aud':'other'", NOW)).endsWith("must contain a.example or edge");
  }

  @Test
  void revokedId_isRejected() throws Exception {
    assertThat(rejection("'jti':'AB-12'", NOW)).isEqualTo("the token is revoked");
  }

  @Test
  void claimOfTheWrongType_isNamedButNotQuoted() throws Exception {
    for (String claim : List.of("exp", "nbf", "jti", "aud", "read", "write")) {
      assertThat(rejection("'" + claim + "':{'secret':1}", NOW))
          .contains("the token's " + claim)
          .doesNotContain("secret");
    }
  }
}

package io.miso.node.security;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The claims of a token to be signed; see {@link TokenRule}.
 *
 * @param ends the expiry time, or null for none
 */
record NewToken(
    String audience,
    String name,
    List<String> reads,
    List<String> writes,
    @Nullable Instant ends) {
  private static final int ID_BYTES = 8;

  private interface Members {
    void write(JsonGenerator json) throws IOException;
  }

  String signed(PrivateKey key) throws IOException, GeneralSecurityException {
    byte[] id = new byte[ID_BYTES];
    new SecureRandom().nextBytes(id);
    String header = encoded(json -> {
      json.writeStringField("alg", TokenRule.ALGORITHM);
      json.writeStringField("typ", "JWT");
    });
    String claims = encoded(json -> {
      json.writeStringField("sub", name);
      json.writeStringField("aud", audience);
      json.writeStringField("jti", HexFormat.of().formatHex(id));
      writeNames(json, "read", reads);
      writeNames(json, "write", writes);
      if (ends != null) {
        json.writeNumberField("exp", ends.getEpochSecond());
      }
    });
    Signature signature = Signature.getInstance("Ed25519");
    signature.initSign(key);
    signature.update((header + "." + claims).getBytes(StandardCharsets.US_ASCII));
    return header + "." + claims + "." + base64(signature.sign());
  }

  private static void writeNames(JsonGenerator json, String member, List<String> names)
      throws IOException {
    if (!names.isEmpty()) {
      json.writeArrayFieldStart(member);
      for (String name : names) {
        json.writeString(name);
      }
      json.writeEndArray();
    }
  }

  private static String encoded(Members members) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.writeStartObject();
      members.write(json);
      json.writeEndObject();
    }
    return base64(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}

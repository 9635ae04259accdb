package io.miso.node.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.node.settings.TriggerSpecs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A request's body, with its signature according to Standard Webhooks. */
record SignedBody(Webhooks.Body body, long length, String signature) {
  private static final String HMAC = "HmacSHA256";

  /** A longer body is rendered again while it is sent, because JSON can be six times as large as its value. */
  private static final int MAX_BUFFERED_BYTES = 2 << 20;

  static Mac signer(String secret) {
    try {
      Mac signer = Mac.getInstance(HMAC);
      signer.init(new SecretKeySpec(TriggerSpecs.key(secret), HMAC));
      return signer;
    } catch (GeneralSecurityException e) {
      throw new AssertionError("every Java platform has " + HMAC, e);
    }
  }

  static SignedBody of(Mac signer, String id, String timestamp, Webhooks.Body content) {
    signer.update((id + "." + timestamp + ".").getBytes(UTF_8));
    SigningStream out = new SigningStream(signer);
    try {
      content.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot render an event", e);
    }
    return new SignedBody(
        out.length <= MAX_BUFFERED_BYTES ? out.buffer::writeTo : content,
        out.length,
        "v1," + Base64.getEncoder().encodeToString(signer.doFinal()));
  }

  private static final class SigningStream extends OutputStream {
    private final Mac signer;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private long length;

    SigningStream(Mac signer) {
      this.signer = signer;
    }

    @Override
    public void write(int oneByte) {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) {
      signer.update(bytes, offset, count);
      length += count;
      if (length <= MAX_BUFFERED_BYTES) {
        buffer.write(bytes, offset, count);
      }
    }
  }
}

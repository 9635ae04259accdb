package io.miso.app.export;

import io.miso.sdk.Element;
import io.miso.sdk.remote.session.ElementCodec;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.Set;

/** The members or fields of one key. Each takes about 80 bytes, whatever its length. */
public final class SeenNames {

  private record Digest(long high, long low) {}

  private final Set<Digest> digests = new HashSet<>();
  private final MessageDigest hash;

  public SeenNames() {
    try {
      hash = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  /** Adds a name. Returns false if it was added before. */
  public boolean add(byte[] name) {
    return digests.add(digest(name));
  }

  /** Like {@link #add(byte[])}. */
  public boolean add(Element member) {
    return add(ElementCodec.encode(member).toByteArray());
  }

  public boolean contains(Element member) {
    return digests.contains(digest(ElementCodec.encode(member).toByteArray()));
  }

  /** Adds the pair of a member and its score. */
  public void add(Element member, double score) {
    digests.add(digest(member, score));
  }

  public boolean contains(Element member, double score) {
    return digests.contains(digest(member, score));
  }

  private Digest digest(Element member, double score) {
    hash.update(ByteBuffer.allocate(Double.BYTES).putDouble(score).array());
    return digest(ElementCodec.encode(member).toByteArray());
  }

  private Digest digest(byte[] name) {
    ByteBuffer digest = ByteBuffer.wrap(hash.digest(name));
    return new Digest(digest.getLong(), digest.getLong());
  }
}

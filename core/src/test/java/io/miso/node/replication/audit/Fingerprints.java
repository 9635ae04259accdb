package io.miso.node.replication.audit;

/** Reads a {@link DigestTable} for tests in other packages. */
public final class Fingerprints {
  private Fingerprints() {}

  /** Returns the sum over all key hashes from the given one on. */
  public static long sum(DigestTable table, long first) {
    return table.fingerprint(first, -1).getSum();
  }
}

package io.miso.node.session;

import io.miso.node.settings.Shares;

/** Limits the heap usage of all {@link References}. A function with a token gets at most three quarters. Thread-safe. */
final class ReferenceBudget {
  private final Shares shares;
  private long spareBytes;

  ReferenceBudget(long maxBytes) {
    this.shares = new Shares(maxBytes / 4 * 3);
    this.spareBytes = maxBytes;
  }

  /** Returns false, and reserves nothing, if the bytes do not fit. */
  synchronized boolean reserve(String owner, long bytes) {
    boolean fits = bytes <= spareBytes && shares.take(owner, bytes);
    spareBytes -= fits ? bytes : 0;
    return fits;
  }

  synchronized void release(String owner, long bytes) {
    shares.give(owner, bytes);
    spareBytes += bytes;
  }
}

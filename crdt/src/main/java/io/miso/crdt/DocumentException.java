package io.miso.crdt;

/** Signals that a {@link DocumentPatch} cannot be applied. The document is unchanged. */
public final class DocumentException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why a patch failed. */
  public enum Reason {
    /** No document accepts the patch. */
    INVALID,
    /** The document lacks a path, or has another kind of value there. */
    MISMATCH,
    /** A {@code test} found another value. */
    TEST_FAILED,
    /** The result of an increment is not a 64-bit integer or a finite number. */
    OUT_OF_RANGE,
    /** The document or the patch would be too large. */
    LIMIT
  }

  private final Reason reason;

  DocumentException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}

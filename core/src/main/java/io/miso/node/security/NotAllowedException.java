package io.miso.node.security;

/** Thrown if the caller lacks the permission for an operation. */
public class NotAllowedException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final boolean isNobody;

  public NotAllowedException(String message) {
    this(message, false);
  }

  /**
   * Creates a refusal.
   *
   * @param isNobody whether the caller is unauthenticated
   */
  public NotAllowedException(String message, boolean isNobody) {
    super(message, null, false, false);
    this.isNobody = isNobody;
  }

  public boolean isNobody() {
    return isNobody;
  }
}

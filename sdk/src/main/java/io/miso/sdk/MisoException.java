package io.miso.sdk;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all errors from MISO operations. The subclass tells the program what to do
 * next; the message is for people, and its wording can change between releases.
 *
 * <p>Blocking calls throw these exceptions. Asynchronous calls complete exceptionally with them, as
 * the cause of a {@code CompletionException}. Both throw immediately if an argument is invalid.
 *
 * <p>A failed operation was not applied, unless the exception is {@link Unconfirmed} or its message
 * says that it was, as with some cases of {@link OutOfRange}. Using a closed {@link Miso} is a
 * programming error and throws {@link IllegalStateException}.
 */
public abstract sealed class MisoException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private MisoException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * An argument or setting is invalid, such as an empty name, an amount of 0 or malformed JSON. Fix
   * the program; retrying does not help.
   */
  public static final class InvalidRequest extends MisoException {

    private static final long serialVersionUID = 1;
    private final String field;

    /**
     * Creates the exception.
     *
     * @param field see {@link #field()}
     */
    public InvalidRequest(String field, String message, @Nullable Throwable cause) {
      super(message, cause);
      this.field = field;
    }

    public InvalidRequest(String field, String message) {
      this(field, message, null);
    }

    /**
     * Returns the invalid parameter or variable, named as in the wire protocol or the environment,
     * for example {@code value} or {@code MISO_FUNCTION_NAME}. Returns an empty string if the node
     * did not name one.
     */
    public String field() {
      return field;
    }
  }

  /**
   * The name is in use by a CRDT of another type, or the CRDT contains elements of another type
   * than requested. Use the type that the message names, choose another name, or delete the CRDT
   * first.
   */
  public static final class WrongType extends MisoException {

    private static final long serialVersionUID = 1;

    private final transient @Nullable Element removed;

    /** Creates the exception; see {@link #removed}. */
    public WrongType(String message, @Nullable Throwable cause, @Nullable Element removed) {
      super(message, cause);
      this.removed = removed;
    }

    public WrongType(String message, @Nullable Throwable cause) {
      this(message, cause, null);
    }

    public WrongType(String message) {
      this(message, null);
    }

    /** Returns the element that a pop removed, if it could neither be decoded nor put back. */
    public Optional<Element> removed() {
      return Optional.ofNullable(removed);
    }
  }

  /**
   * Access was denied: the program has no token, or its token does not permit the operation. The
   * message says which. Nothing was applied. Set {@code MISO_TOKEN_FILE} to the function's token
   * file, or ask the operator for a token with more permissions.
   */
  public static final class NotAllowed extends MisoException {

    private static final long serialVersionUID = 1;

    public NotAllowed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    public NotAllowed(String message) {
      this(message, null);
    }
  }

  /**
   * The operation would exceed a limit of the node. The message names the limit. Store less, or ask
   * the operator to raise the limit.
   */
  public static final class LimitExceeded extends MisoException {

    private static final long serialVersionUID = 1;

    public LimitExceeded(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * A counter's value does not fit in 64 bits. The stored state is intact. Do not retry.
   *
   * <p>An addition can fail in two ways, which the message distinguishes. Either the node rejected
   * it because the node's own share would overflow, or the node applied it and the sum over all
   * nodes is unreadable until subtractions bring it back into range.
   */
  public static final class OutOfRange extends MisoException {

    private static final long serialVersionUID = 1;

    public OutOfRange(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    public OutOfRange(String message) {
      this(message, null);
    }
  }

  /**
   * This node and its reachable peers have too few rights to subtract the amount from a
   * {@link BoundedCounter}, even though the value may be large enough. A transfer fails in the same
   * way if this node has too few rights. Nothing was applied. Use a smaller amount, or retry when
   * the other nodes are reachable.
   */
  public static final class InsufficientRights extends MisoException {

    private static final long serialVersionUID = 1;

    public InsufficientRights(String message, @Nullable Throwable cause) {
      super(message, cause);
    }

    public InsufficientRights(String message) {
      this(message, null);
    }
  }

  /**
   * A condition of a batch does not hold. Nothing was applied. Read again, and decide anew.
   */
  public static final class ConditionFailed extends MisoException {
    private static final long serialVersionUID = 1;

    /** The conditions of a {@link Batch}. */
    public enum Kind {
      ABSENT,
      EQUAL,
      UNCHANGED,
      ONCE,
      HELD
    }

    private final Kind condition;
    private final String name;

    public ConditionFailed(Kind condition, String name, String message) {
      super(message, null);
      this.condition = condition;
      this.name = name;
    }

    /** Returns the kind of the first condition that failed. */
    public Kind condition() {
      return condition;
    }

    /** Returns the name of the condition's CRDT or lock, or the id that was passed to {@link Batch#once}. */
    public String name() {
      return name;
    }
  }

  /**
   * The node is unreachable, starting or shutting down. Nothing was applied, so the call is safe to
   * retry, preferably with backoff. The SDK reconnects automatically.
   */
  public static final class Unavailable extends MisoException {

    private static final long serialVersionUID = 1;

    public Unavailable(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * A write was sent, but its outcome is unknown: it <b>may or may not have been applied</b>. The
   * deadline passed, the daemon lost the session (it restarted, or the session expired), the
   * calling thread was interrupted, or the node failed. Reads never fail with this exception. A
   * broken connection alone does not cause it either: the session resumes and applies each
   * operation once.
   *
   * <p>Adding to a set, assigning and deleting are safe to retry. Before you retry an addition to a
   * counter, decide whether counting twice or not at all is worse.
   *
   * <p>If the message says that the change was applied, the node cannot write to its disk. The
   * change holds unless the node crashes first, so do not retry it.
   */
  public static final class Unconfirmed extends MisoException {

    private static final long serialVersionUID = 1;

    public Unconfirmed(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}

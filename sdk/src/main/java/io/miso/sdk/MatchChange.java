package io.miso.sdk;

/**
 * A notification of a live query.
 *
 * @param value the document; if it has left, the value that was last reported
 * @param <T> the Java type of the document
 */
public record MatchChange<T>(Kind kind, String objectId, T value) {
  /** The effect on the query's result. */
  public enum Kind {
    ENTERED,
    CHANGED,
    /** The document was deleted, has expired, no longer matches, or is now beyond the limit. */
    LEFT
  }
}

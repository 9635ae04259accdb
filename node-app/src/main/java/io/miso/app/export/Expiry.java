package io.miso.app.export;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The expiry times of one CRDT.
 *
 * @param crdt when the whole CRDT expires
 * @param fields the fields of a map that have their own expiry time
 * @param isRecorded whether a missing time means "never expires"; false for files that may simply not say
 */
public record Expiry(
    Optional<Instant> crdt, Map<Content.Field, Instant> fields, boolean isRecorded) {
  /** Nothing expires. */
  public static final Expiry NONE = new Expiry(Optional.empty(), Map.of(), true);

  /** The file says nothing about expiry. */
  public static final Expiry UNKNOWN = new Expiry(Optional.empty(), Map.of(), false);

  /** Returns the field's own expiry time. */
  public Optional<Instant> of(Content.Field field) {
    return Optional.ofNullable(fields.get(field));
  }
}

package io.miso.app.export;

import java.math.BigInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The id of an entry in a log: two unsigned 64-bit numbers. */
public record EntryId(BigInteger ms, BigInteger sequence) {
  /** The lowest id, which no entry has. */
  public static final EntryId MIN = new EntryId(BigInteger.ZERO, BigInteger.ZERO);

  private static final Pattern TEXT = Pattern.compile("([0-9]{1,20})-([0-9]{1,20})");

  /** Returns null unless the text has the form of {@link #toString}. */
  public static @Nullable EntryId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    EntryId id = new EntryId(new BigInteger(parts.group(1)), new BigInteger(parts.group(2)));
    return id.ms.max(id.sequence).bitLength() <= Long.SIZE ? id : null;
  }

  public boolean isAfter(EntryId other) {
    return (ms.equals(other.ms) ? sequence.compareTo(other.sequence) : ms.compareTo(other.ms)) > 0;
  }

  @Override
  public String toString() {
    return ms + "-" + sequence;
  }
}

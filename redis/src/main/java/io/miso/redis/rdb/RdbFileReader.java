package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes an RDB file once. It holds one string of up to {@link RdbValue#MAX_BYTES}, or one consumer group. */
public final class RdbFileReader {

  private static final Pattern HEADER =
      Pattern.compile("(?:" + Format.REDIS_MAGIC + "|" + Format.VALKEY_MAGIC + ")([0-9]+)");

  /** Earlier versions end without a checksum. */
  private static final int MIN_VERSION = 5;

  /** The checksum of a server with {@code rdbchecksum no}. */
  private static final long NO_CHECKSUM = 0;

  /** The mark that ends a transfer to a replica. {@code redis-cli --rdb -} leaves it in its output. */
  private static final int TRANSFER_MARK_BYTES = 40;

  private static final Pattern HEXADECIMAL = Pattern.compile("[0-9a-f]*");

  /** Longer than every name and number in the auxiliary fields that matter here. */
  private static final int MAX_PROPERTY_BYTES = 64;

  private final Input in;
  private int version;
  private boolean hasChecksum;

  // The records before a key that apply to it.
  private long expiryMs = FileVisitor.NO_EXPIRY;
  private boolean hasMetadata;

  // The latest key's value, until the auxiliary fields behind it have been read.
  private @Nullable ValueVisitor openValue;
  private byte @Nullable [] expiringMember;

  public RdbFileReader(InputStream source) {
    this.in = new Input(source);
  }

  /** Returns true if a stream starts like an RDB file. Consumes some of its bytes. */
  public static boolean recognizes(InputStream source) throws IOException {
    String start = text(source.readNBytes(Format.HEADER_BYTES));
    return start.startsWith(Format.REDIS_MAGIC) || start.startsWith(Format.VALKEY_MAGIC);
  }

  /** Returns the number of bytes that were decoded. */
  public long position() {
    return in.position();
  }

  /** Returns false if the server wrote no checksum, so that {@link #read} could check only the structure. */
  public boolean hasChecksum() {
    return hasChecksum;
  }

  /**
   * Reads the whole file. The checksum is at the end, so the visitor may get damaged data before the failure.
   *
   * @throws RdbException if the file is truncated or damaged, or has an unknown encoding
   * @throws java.io.UncheckedIOException if the source fails
   */
  public void read(FileVisitor visitor) {
    readHeader();
    for (int code = in.next(); code != Format.END; code = in.next()) {
      if (code != Format.PROPERTY) {
        endValue();
      }
      readRecord(code, visitor);
    }
    endValue();
    readFooter();
  }

  private void readHeader() {
    Matcher header = HEADER.matcher(text(in.next(Format.HEADER_BYTES)));
    if (!header.matches()) {
      throw RdbException.damaged("it does not start with an RDB version");
    }
    version = Integer.parseInt(header.group(1));
    if (version < MIN_VERSION) {
      throw new RdbException("its RDB version " + version + " is too old");
    }
  }

  private void readRecord(int code, FileVisitor visitor) {
    switch (code) {
      case Format.DATABASE -> visitor.database(in.length());
      case Format.EXPIRY_MS -> expiryMs = Math.max(0, in.signed(Long.BYTES));
      case Format.EXPIRY_SECONDS ->
        expiryMs = Math.max(0, TimeUnit.SECONDS.toMillis(in.signed(Integer.BYTES)));
      case Format.LIBRARY -> visitor.library(RdbStrings.require(in, RdbValue.MAX_BYTES));
      case Format.MODULE_DATA ->
        visitor.skipped("the data of the module type '" + ForeignValues.skipModuleValue(in) + "'");
      case Format.PROPERTY -> readProperty(visitor);
      case Format.FREQUENCY -> in.skip(1);
      case Format.IDLE_TIME -> in.skipNumbers(1);
      case Format.DATABASE_SIZES -> in.skipNumbers(2);
      case Format.SLOT_SIZES -> in.skipNumbers(3);
      default -> readDialectRecord(code, visitor);
    }
  }

  private void readProperty(FileVisitor visitor) {
    switch (text(shortString())) {
      case Format.INCOMPLETE -> {
        RdbStrings.skip(in);
        visitor.skipped("the file is an incomplete export, so the data that it lacks");
      }
      case "aof-base" -> {
        if (!text(shortString()).equals("0")) {
          visitor.appendOnlyBase();
        }
      }
      case "keydb-subexpire-key" -> expiringMember = RdbStrings.require(in, RdbValue.MAX_BYTES);
      case "keydb-subexpire-when" -> readMemberExpiry();
      default -> RdbStrings.skip(in);
    }
  }

  private void readMemberExpiry() {
    OptionalLong timeMs = Numbers.parseLong(shortString());
    if (openValue == null || expiringMember == null || timeMs.isEmpty()) {
      throw RdbException.damaged("a member's TTL lacks its key, its member or its time");
    }
    openValue.memberExpiry(expiringMember, Math.max(0, timeMs.getAsLong()));
    expiringMember = null;
  }

  /** Returns an empty string in place of a long one. */
  private byte[] shortString() {
    byte[] string = RdbStrings.read(in, length -> length <= MAX_PROPERTY_BYTES);
    return string == null ? new byte[0] : string;
  }

  private void endValue() {
    if (openValue != null) {
      openValue.end();
    }
    openValue = null;
    expiringMember = null;
  }

  /** Reads a record whose code can differ between Redis and Valkey. */
  private void readDialectRecord(int code, FileVisitor visitor) {
    boolean isValkey = version >= Format.VALKEY_9;
    if (isValkey && code == Format.VALKEY_SLOT_IMPORT) {
      RdbStrings.skip(in);
      in.repeat(() -> in.skipNumbers(2));
      visitor.skipped("the state of an unfinished migration of hash slots");
    } else if (!isValkey && code == Format.REDIS_KEY_METADATA) {
      ForeignValues.skipKeyMetadata(in);
      hasMetadata = true;
    } else {
      readKey(Encoding.of(code, version), visitor);
    }
  }

  private void readKey(Encoding encoding, FileVisitor visitor) {
    byte[] name = RdbStrings.require(in, RdbValue.MAX_BYTES);
    ValueVisitor value = visitor.key(name, encoding.type, expiryMs);
    if (hasMetadata) {
      value.inexact("MISO does not keep the metadata of modules");
    }
    new RdbReader(in, length -> length <= RdbValue.MAX_BYTES, value).read(encoding);
    openValue = value;
    expiryMs = FileVisitor.NO_EXPIRY;
    hasMetadata = false;
  }

  private void readFooter() {
    long computed = in.checksum();
    long stored = in.signed(Long.BYTES);
    hasChecksum = stored != NO_CHECKSUM;
    if (hasChecksum && stored != computed) {
      throw RdbException.damaged("its checksum is wrong");
    }
    StringBuilder rest = new StringBuilder();
    while (in.hasMore() && rest.length() <= TRANSFER_MARK_BYTES) {
      rest.append((char) in.next());
    }
    boolean isMark =
        rest.length() == TRANSFER_MARK_BYTES && HEXADECIMAL.matcher(rest).matches();
    if (!rest.isEmpty() && !isMark) {
      throw new RdbException("it has data after its end, as an append-only file does");
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}

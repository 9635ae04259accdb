package io.miso.redis.rdb;

import io.miso.redis.resp.RedisException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The payload of {@code FUNCTION DUMP}, which has one record per library. Sources have one character per byte. */
public final class LibraryDump {

  /** The limit for the sources in a payload, after decompression. */
  private static final int MAX_SOURCE_BYTES = 16 << 20;

  private LibraryDump() {}

  /** Returns a payload that every server with functions accepts. */
  public static byte[] write(List<String> sources) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    Output out = new Output(body);
    for (String source : sources) {
      out.put(Format.LIBRARY);
      out.string(source.getBytes(StandardCharsets.ISO_8859_1));
    }
    return Envelope.seal(body.toByteArray(), Format.REDIS_7);
  }

  /** Returns the sources in a payload, or throws a {@link RedisException}. */
  public static List<String> read(byte[] payload) {
    try {
      return sources(Envelope.open(payload).body());
    } catch (RdbException e) {
      throw new RedisException("ERR the payload is malformed, or has more than " + MAX_SOURCE_BYTES
          + " bytes of source");
    }
  }

  private static List<String> sources(Input records) {
    List<String> sources = new ArrayList<>();
    int spare = MAX_SOURCE_BYTES;
    while (records.hasMore()) {
      if (records.next() != Format.LIBRARY) {
        throw new RedisException("ERR given type is not a function");
      }
      byte[] source = RdbStrings.require(records, spare);
      if (source.length == 0) {
        throw RdbException.damaged("a library is empty");
      }
      spare -= source.length;
      sources.add(new String(source, StandardCharsets.ISO_8859_1));
    }
    return sources;
  }
}

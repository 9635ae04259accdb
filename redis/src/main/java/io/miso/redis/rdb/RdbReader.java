package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.Numbers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Decodes a value in the encodings that Redis 7 and Valkey 8 write. */
final class RdbReader {

  private final Input in;
  private final List<byte[]> items = new ArrayList<>();
  private long itemBytes;
  private long expandedBytes;

  private RdbReader(Input in) {
    this.in = in;
  }

  static RdbValue read(Input in) {
    RdbReader reader = new RdbReader(in);
    RedisType type = reader.readItems(in.next());
    List<byte[]> items = reader.items;
    boolean hasPairs = type == RedisType.HASH || type == RedisType.ZSET;
    if (items.isEmpty() || (hasPairs && items.size() % 2 == 1)) {
      throw Format.bad();
    }
    for (int i = 1; type == RedisType.ZSET && i < items.size(); i += 2) {
      if (Double.isNaN(Numbers.parseDouble(items.get(i)))) {
        throw Format.bad();
      }
    }
    return new RdbValue(type, items);
  }

  private RedisType readItems(int code) {
    switch (code) {
      case Format.STRING -> add(string());
      case Format.LIST, Format.SET -> repeat(() -> add(string()));
      case Format.HASH -> repeat(() -> addPair(string(), string()));
      case Format.SORTED_SET -> repeat(() -> addPair(string(), score()));
      case Format.INTEGER_SET -> readIntegerSet(new Input(string()));
      case Format.QUICKLIST -> repeat(this::readListNode);
      case Format.HASH_LISTPACK, Format.SORTED_SET_LISTPACK, Format.SET_LISTPACK ->
        Listpack.read(new Input(string()), this::add);
      default -> throw Format.bad();
    }
    return switch (code) {
      case Format.STRING -> RedisType.STRING;
      case Format.LIST, Format.QUICKLIST -> RedisType.LIST;
      case Format.HASH, Format.HASH_LISTPACK -> RedisType.HASH;
      case Format.SORTED_SET, Format.SORTED_SET_LISTPACK -> RedisType.ZSET;
      default -> RedisType.SET;
    };
  }

  /** Reads a count, and repeats a step that consumes input. */
  private void repeat(Runnable step) {
    for (long left = length(in.next()); left > 0; left--) {
      step.run();
    }
  }

  private void readIntegerSet(Input set) {
    long width = set.signed(Integer.BYTES);
    if (width != Short.BYTES && width != Integer.BYTES && width != Long.BYTES) {
      throw Format.bad();
    }
    for (long left = set.signed(Integer.BYTES); left > 0; left--) {
      add(Numbers.bytes(set.signed((int) width)));
    }
  }

  private void readListNode() {
    switch (in.next()) {
      case Format.PLAIN_NODE -> add(string());
      case Format.PACKED_NODE -> Listpack.read(new Input(string()), this::add);
      default -> throw Format.bad();
    }
  }

  private void addPair(byte[] name, byte[] value) {
    add(name);
    add(value);
  }

  private void add(byte[] item) {
    itemBytes += item.length;
    RdbValue.requireWithinLimits(items.size() + 1L, itemBytes);
    items.add(item);
  }

  private byte[] score() {
    return Numbers.format(Double.longBitsToDouble(in.signed(Double.BYTES)))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private byte[] string() {
    int first = in.next();
    return switch (first) {
      case Format.INTEGER_8_BITS -> Numbers.bytes(in.signed(Byte.BYTES));
      case Format.INTEGER_16_BITS -> Numbers.bytes(in.signed(Short.BYTES));
      case Format.INTEGER_32_BITS -> Numbers.bytes(in.signed(Integer.BYTES));
      case Format.COMPRESSED -> compressedString();
      default -> in.next(length(first));
    };
  }

  private byte[] compressedString() {
    long compressed = length(in.next());
    long expanded = length(in.next());
    expandedBytes += expanded;
    RdbValue.requireWithinLimits(0, expandedBytes);
    return Lzf.expand(new Input(in.next(compressed)), (int) expanded);
  }

  private long length(int first) {
    if (first < Format.LENGTH_14_BITS) {
      return first;
    }
    if (first < Format.LENGTH_32_BITS) {
      return ((long) (first - Format.LENGTH_14_BITS) << Byte.SIZE) | in.next();
    }
    if (first > Format.LENGTH_32_BITS) {
      throw Format.bad();
    }
    return Integer.toUnsignedLong(Integer.reverseBytes((int) in.signed(Integer.BYTES)));
  }
}

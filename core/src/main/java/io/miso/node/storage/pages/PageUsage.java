package io.miso.node.storage.pages;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;

/**
 * The estimated space of one collection's pages. If this record is lost or outdated, only a sweep comes late.
 *
 * @param nextId above the {@linkplain io.miso.crdt.page.PageIds numbers} of all written pages
 * @param liveBytes the part of the stored bytes that the checkpoint needs
 */
record PageUsage(long nextId, long storedBytes, long liveBytes) {
  static final PageUsage NONE = new PageUsage(0, 0, 0);

  long garbageBytes() {
    return Math.max(0, storedBytes - liveBytes);
  }

  /** A sweep reads all branches, so it waits until the garbage is in proportion to them. */
  boolean needsSweep() {
    return garbageBytes() > liveBytes / 2;
  }

  byte[] encode() {
    return new ByteWriter(2 * Long.BYTES)
        .putVarint(nextId)
        .putVarint(storedBytes)
        .putVarint(liveBytes)
        .toArray();
  }

  static PageUsage decode(byte[] value) {
    ByteReader in = new ByteReader(value);
    return new PageUsage(in.readVarint(), in.readVarint(), in.readVarint());
  }
}

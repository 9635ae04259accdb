package io.miso.node.storage;

import static java.util.Objects.requireNonNull;

import io.miso.node.storage.format.Keys;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The base of disks that fail in some way. */
public class ForwardingDisk implements Disk {
  private final Disk sound;

  public ForwardingDisk(Disk sound) {
    this.sound = sound;
  }

  @Override
  public void read(Reader reader) throws IOException {
    sound.read(reader);
  }

  @Override
  public boolean hasRecords() {
    return sound.hasRecords();
  }

  @Override
  public byte @Nullable [] record(long number) throws IOException {
    return sound.record(number);
  }

  @Override
  public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
    sound.commit(written, removed);
  }

  @Override
  public void close() {}

  /** Returns true if a record has the node's identity, counters or membership table, and nothing of a CRDT. */
  protected static boolean isMetadata(byte[] record) {
    byte[] key = new DiskEntry(record).key();
    return Stream.of(Keys.Meta.values())
        .flatMap(meta -> meta.keys().stream())
        .anyMatch(each -> Arrays.equals(each, key));
  }

  /** Returns true if a record has the digest of an indexed replica. */
  protected static boolean isDigest(byte[] record) {
    return Keys.ofAllLives(Keys.Family.DIGEST)
        .contains(requireNonNull(new DiskEntry(record).key()));
  }
}

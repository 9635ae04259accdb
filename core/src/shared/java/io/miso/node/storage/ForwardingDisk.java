package io.miso.node.storage;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A disk as it is, but without an index: for one on which something fails. */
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
}

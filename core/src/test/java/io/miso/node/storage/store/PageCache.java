package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A model of a file system that knows which changes are not synced, and what a power cut may leave of them. */
final class PageCache {
  private PageCache() {}

  /** A file or a directory. */
  sealed interface Inode {
    void sync();

    /** Creates one possible outcome of a power cut at a path. */
    void cutPower(Path path, Random random) throws IOException;
  }

  /** Unsynced sectors reach the disk in any order, and independently of the file's length. */
  static final class File implements Inode {
    private byte[] synced = new byte[0];
    private byte[] current = synced;

    void write(int position, byte[] bytes) {
      resize(Math.max(current.length, position + bytes.length));
      System.arraycopy(bytes, 0, current, position, bytes.length);
    }

    void resize(int length) {
      current = Arrays.copyOf(current, length);
    }

    @Override
    public void sync() {
      synced = current;
    }

    @Override
    public void cutPower(Path path, Random random) throws IOException {
      // A new sector that was not written has zeros or, on FAT, whatever the disk had before.
      byte[] disk = new byte[Math.max(synced.length, current.length)];
      if (random.nextInt(3) == 0) {
        random.nextBytes(disk);
      }
      System.arraycopy(synced, 0, disk, 0, synced.length);
      int page = random.nextBoolean() ? 512 : 4096;
      int oneLostIn = 1 << random.nextInt(5);
      for (int at = 0; at < current.length; at += page) {
        if (random.nextInt(oneLostIn) > 0) {
          System.arraycopy(current, at, disk, at, Math.min(page, current.length - at));
        }
      }
      int cut = random.nextInt(Math.min(synced.length, current.length), disk.length + 1);
      Files.write(path, Arrays.copyOf(disk, random.nextInt(3) == 0 ? cut : current.length));
    }
  }

  /** A directory goes back to any state since its last sync, independently of other directories and of its files. */
  static final class Directory implements Inode {
    private final List<Map<String, Inode>> states = new ArrayList<>(List.of(Map.of()));

    Map<String, Inode> entries() {
      return states.get(states.size() - 1);
    }

    void change(Consumer<Map<String, Inode>> change) {
      Map<String, Inode> next = new TreeMap<>(entries());
      change.accept(next);
      states.add(next);
    }

    @Override
    public void sync() {
      states.subList(0, states.size() - 1).clear();
    }

    @Override
    public void cutPower(Path path, Random random) throws IOException {
      Files.createDirectory(path);
      for (Map.Entry<String, Inode> entry :
          states.get(random.nextInt(states.size())).entrySet()) {
        entry.getValue().cutPower(path.resolve(entry.getKey()), random);
      }
    }
  }
}

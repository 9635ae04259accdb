package io.miso.app.export;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A list of rows of byte strings, which moves full pages to a temporary file. An export collects a value in it, because a line may start only when all of
 * its value has been read. Closing it deletes the file. Methods throw an {@link UncheckedIOException} if the disk fails. Not thread-safe.
 */
public final class SpooledRows extends AbstractList<List<byte[]>> implements AutoCloseable {
  private static final int PAGE_BYTES = 1 << 20;

  /** The heap of a string in addition to its bytes. */
  private static final int STRING_BYTES = 32;

  /** The position of each page in the file, by the index of its first row. */
  private final NavigableMap<Integer, Long> pages = new TreeMap<>();

  private final List<List<byte[]>> tail = new ArrayList<>();
  private final List<List<byte[]>> loaded = new ArrayList<>();
  private @Nullable FileChannel file;
  private int tailStart;
  private int loadedStart;
  private long tailBytes;

  @Override
  public boolean add(List<byte[]> row) {
    if (tailBytes >= PAGE_BYTES) {
      try {
        saveTail();
      } catch (IOException e) {
        throw failure(e);
      }
    }
    row.forEach(string -> tailBytes += STRING_BYTES + string.length);
    return tail.add(row);
  }

  @Override
  public List<byte[]> get(int index) {
    if (Objects.checkIndex(index, size()) >= tailStart) {
      return tail.get(index - tailStart);
    }
    if (index < loadedStart || index >= loadedStart + loaded.size()) {
      try {
        load(index);
      } catch (IOException e) {
        throw failure(e);
      }
    }
    return loaded.get(index - loadedStart);
  }

  @Override
  public int size() {
    return tailStart + tail.size();
  }

  private void saveTail() throws IOException {
    if (file == null) {
      file = FileChannel.open(
          Files.createTempFile("miso-export-", ".part"), // readable only by its owner
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    }
    pages.put(tailStart, file.size());
    DataOutputStream out = new DataOutputStream(
        new BufferedOutputStream(Channels.newOutputStream(file.position(file.size()))));
    out.writeInt(tail.size());
    for (List<byte[]> row : tail) {
      out.writeInt(row.size());
      for (byte[] string : row) {
        out.writeInt(string.length);
        out.write(string);
      }
    }
    out.flush();
    tailStart += tail.size();
    tail.clear();
    tailBytes = 0;
  }

  private void load(int index) throws IOException {
    var page = Objects.requireNonNull(pages.floorEntry(index));
    DataInputStream in = new DataInputStream(new BufferedInputStream(
        Channels.newInputStream(Objects.requireNonNull(file).position(page.getValue()))));
    loaded.clear();
    loadedStart = page.getKey();
    for (int rows = in.readInt(); rows > 0; rows--) {
      List<byte[]> row = new ArrayList<>();
      for (int strings = in.readInt(); strings > 0; strings--) {
        byte[] string = new byte[in.readInt()];
        in.readFully(string);
        row.add(string);
      }
      loaded.add(row);
    }
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static UncheckedIOException failure(IOException cause) {
    return new UncheckedIOException(
        "cannot keep a large value in a temporary file: " + cause
            + ". Free some space, or set -Djava.io.tmpdir in MISO_JAVA_OPTS",
        cause);
  }
}

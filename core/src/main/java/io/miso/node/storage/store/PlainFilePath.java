package io.miso.node.storage.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import org.h2.store.fs.FileBaseDefault;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;

/**
 * A file system for H2 whose files stay open if a thread is interrupted, and take no lock, because the data directory is locked. The class is
 * public only because H2 instantiates it.
 */
public final class PlainFilePath extends FilePathWrapper {
  private static final String SCHEME = "miso";

  static {
    FilePath.register(new PlainFilePath());
  }

  public PlainFilePath() {}

  /** Returns the name under which H2 opens a file in this file system. */
  static String nameOf(Path file) {
    return SCHEME + ":" + file.toAbsolutePath();
  }

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public FileChannel open(String mode) throws IOException {
    return new Channel(new RandomAccessFile(getBase().toString(), mode));
  }

  private static final class Channel extends FileBaseDefault {
    private static final int MAX_TRANSFER_BYTES = 128 * 1024;
    private static final int SECTOR_BYTES = 512;

    private final RandomAccessFile file;

    Channel(RandomAccessFile file) {
      this.file = file;
    }

    @Override
    public synchronized int read(ByteBuffer target, long position) throws IOException {
      byte[] bytes = new byte[Math.min(target.remaining(), MAX_TRANSFER_BYTES)];
      file.seek(position);
      int length = file.read(bytes);
      target.put(bytes, 0, Math.max(length, 0));
      return length;
    }

    /**
     * Writes the last sector of a buffer only once the rest is on disk. MVStore writes a commit as one buffer, and takes it for complete if its header and
     * footer are readable, even if a power loss has left a hole between them.
     */
    @Override
    public synchronized int write(ByteBuffer source, long position) throws IOException {
      int length = source.remaining();
      if (length > SECTOR_BYTES) {
        length = Math.min(length - SECTOR_BYTES, MAX_TRANSFER_BYTES);
      } else {
        force(true);
      }
      byte[] bytes = new byte[length];
      source.get(bytes);
      file.seek(position);
      file.write(bytes);
      return bytes.length;
    }

    @Override
    public long size() throws IOException {
      return file.length();
    }

    @Override
    public void force(boolean metaData) throws IOException {
      file.getFD().sync();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
      return new FileLock(this, position, size, shared) {
        @Override
        public boolean isValid() {
          return true;
        }

        @Override
        public void release() {
          // Nothing was locked.
        }
      };
    }

    @Override
    protected void implTruncate(long size) throws IOException {
      file.setLength(Math.min(size, file.length()));
    }

    @Override
    protected void implCloseChannel() throws IOException {
      file.close();
    }
  }
}

package io.miso.app.redisimport;

import io.miso.redis.rdb.Spool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A spool that moves its bytes to a temporary file whenever its buffer is full. Closing it deletes the file. */
final class FileSpool extends OutputStream implements Spool {
  private static final int BUFFER_BYTES = 256 << 10;

  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private @Nullable FileChannel file;

  @Override
  public OutputStream stream() {
    return this;
  }

  @Override
  public void write(int oneByte) throws IOException {
    buffer.write(oneByte);
    spillIfFull();
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    buffer.write(bytes, offset, length);
    spillIfFull();
  }

  private void spillIfFull() throws IOException {
    if (buffer.size() < BUFFER_BYTES) {
      return;
    }
    if (file == null) {
      file = FileChannel.open(
          Files.createTempFile("miso-export-", ".part"), // readable only by its owner
          StandardOpenOption.READ,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    }
    buffer.writeTo(Channels.newOutputStream(file));
    buffer.reset();
  }

  @Override
  public void copyTo(OutputStream target) throws IOException {
    if (file != null) {
      Channels.newInputStream(file.position(0)).transferTo(target);
    }
    buffer.writeTo(target);
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}

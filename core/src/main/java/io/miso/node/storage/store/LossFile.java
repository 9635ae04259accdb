package io.miso.node.storage.store;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The file in a store's directory that holds its {@link Loss}. It exists only if something was lost. */
final class LossFile {
  private static final String NAME = "loss";
  private static final int UNBOUNDED = -1;

  private LossFile() {}

  /** Reads the loss. If the file itself is damaged, anything may have been lost. */
  static Loss read(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    if (!Files.exists(file)) {
      return Loss.NONE;
    }
    byte[] content = DurableFiles.readChecked(file);
    if (content == null) {
      return Loss.UNKNOWN;
    }
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(content));
    return new Loss(readRanges(in), readRanges(in), in.readBoolean());
  }

  static void write(Path directory, Loss loss) throws IOException {
    Path file = directory.resolve(NAME);
    if (loss.isEmpty()) {
      if (Files.deleteIfExists(file)) {
        DurableFiles.syncDirectory(directory);
      }
      return;
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(content);
    writeRanges(out, loss.ranges());
    writeRanges(out, loss.outdated());
    out.writeBoolean(loss.recentWrites());
    DurableFiles.writeChecked(file, content.toByteArray());
  }

  private static List<KeyRange> readRanges(DataInputStream in) throws IOException {
    List<KeyRange> ranges = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      byte[] from = in.readNBytes(in.readInt());
      int length = in.readInt();
      ranges.add(KeyRange.of(from, length == UNBOUNDED ? null : in.readNBytes(length)));
    }
    return ranges;
  }

  private static void writeRanges(DataOutputStream out, List<KeyRange> ranges) throws IOException {
    out.writeInt(ranges.size());
    for (KeyRange range : ranges) {
      out.writeInt(range.from().length);
      out.write(range.from());
      byte[] to = range.to();
      out.writeInt(to == null ? UNBOUNDED : to.length);
      if (to != null) {
        out.write(to);
      }
    }
  }
}

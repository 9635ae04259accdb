package io.miso.node.codec.record;

import io.miso.crdt.Value;
import org.jspecify.annotations.Nullable;

/** Finds the winning value in the body of a packed last-writer-wins register, and decodes nothing else. {@link StateEncoder} describes the format. */
final class RegisterReader {
  private RegisterReader() {}

  /**
   * See {@link PackedState#registerValue}.
   *
   * @param gap the index at which the shared string is left out; negative if there is none
   */
  static @Nullable Value read(RecordReader in, @Nullable Value shared, int gap, int maxWrites) {
    for (long runs = in.readVarint(); runs > 0; runs--) {
      skipDot(in);
      in.skipVarint();
    }
    int writes = 0;
    int latestAt = 0;
    int latestForm = 0;
    long latestStamp = Long.MIN_VALUE;
    for (long stamp = 0; skipDot(in); writes++) {
      int form = (int) in.readVarint();
      int valueAt = in.position();
      if (valueAt != gap) {
        Values.skip(in, form);
      }
      stamp += in.readSigned();
      // Dots ascend by replica, and the higher replica wins a tie.
      if (stamp >= latestStamp) {
        latestStamp = stamp;
        latestAt = valueAt;
        latestForm = form;
      }
    }
    if (writes == 0 || writes > maxWrites) {
      return null;
    }
    return latestAt == gap ? shared : Values.readOwn(in.bytes(), latestAt, latestForm);
  }

  /** Returns false at the end of the live dots. */
  private static boolean skipDot(RecordReader in) {
    long step = in.readVarint();
    if (StateDecoder.hasFlag(step)) {
      in.skipVarint();
    }
    return step != 0;
  }
}

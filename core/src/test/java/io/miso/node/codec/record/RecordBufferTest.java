package io.miso.node.codec.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordBufferTest {
  @Test
  void varintsOfEveryLengthAreThoseOfProtobuf() throws IOException {
    Random random = new Random(1);
    RecordBuffer buffer = new RecordBuffer(0);
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    CodedOutputStream protobuf = CodedOutputStream.newInstance(expected);

    for (int i = 0; i < 100 * Long.SIZE; i++) {
      int shift = i % Long.SIZE;
      for (long value : new long[] {1L << shift, -1L >>> shift, random.nextLong() >>> shift}) {
        buffer.putVarint(value);
        protobuf.writeUInt64NoTag(value);
      }
    }
    protobuf.flush();

    assertThat(buffer.toArray()).isEqualTo(expected.toByteArray());
  }
}

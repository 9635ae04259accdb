package io.miso.node.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackingArrayTest {
  @Test
  void onlyAWholeArray_isShared() throws IOException {
    byte[] bytes = new byte[200];
    bytes[1] = 1;
    ByteString whole = UnsafeByteOperations.unsafeWrap(bytes);

    assertThat(BackingArray.of(whole)).isSameAs(bytes);
    for (ByteString other : List.of(
        whole.substring(1),
        whole.concat(whole),
        whole.substring(1).concat(whole.substring(0, 1)))) {
      assertThat(BackingArray.of(other)).isEqualTo(other.toByteArray());
    }
  }
}

package io.miso.app.redisimport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StreamIdTest {
  private static final String MAX = "18446744073709551615";

  @Test
  void bothParts_areUnsigned_andTheSequenceCarriesOver() {
    StreamId lastOfItsMs = StreamId.parse("7-" + MAX);

    assertThat(lastOfItsMs).hasToString("7-" + MAX);
    assertThat(lastOfItsMs.next()).hasToString("8-0");
    assertThat(lastOfItsMs.isAfter(StreamId.parse("7-1"))).isTrue();
    assertThat(StreamId.parse(MAX + "-0").isAfter(lastOfItsMs)).isTrue();
    assertThat(StreamId.parse(MAX + "-" + MAX).next()).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "7", "-1-1", "1-1-1", "18446744073709551616-0", "0-18446744073709551616"})
  void otherText_isRefused(String text) {
    assertThatThrownBy(() -> StreamId.parse(text)).isInstanceOf(UnexpectedReplyException.class);
  }
}

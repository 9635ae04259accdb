package io.miso.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.miso.node.engine.types.ComputedList;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class ReplyWriterTest {

  private final ByteQueue output = new ByteQueue();
  private final ReplyWriter writer = new ReplyWriter(output, 100);

  static Stream<Arguments> replies() {
    List<Reply> pair = List.of(Reply.text("a"), Reply.of(Long.MIN_VALUE));
    String flat = "$1|a|:-9223372036854775808|";
    return Stream.of(
        arguments(new Reply.Failure("ERR a\r\nb"), "-ERR a  b|", "-ERR a  b|"),
        arguments(Reply.NULL, "$-1|", "_|"),
        arguments(Reply.NULL_ARRAY, "*-1|", "_|"),
        arguments(new Reply.Real(1.5), "$3|1.5|", ",1.5|"),
        arguments(new Reply.Bool(true), ":1|", "#t|"),
        arguments(new Reply.BigNumber("12"), "$2|12|", "(12|"),
        arguments(new Reply.Verbatim("txt", "0123456"), "$7|0123456|", "=11|txt:0123456|"),
        arguments(new Reply.Members(pair), "*2|" + flat, "~2|" + flat),
        arguments(new Reply.Entries(pair), "*2|" + flat, "%1|" + flat),
        arguments(new Reply.Pairs(pair), "*2|" + flat, "*1|*2|" + flat),
        arguments(new Reply.Push(pair), "*2|" + flat, ">2|" + flat),
        arguments(new Reply.Several(pair), flat, flat));
  }

  private String written() {
    return StandardCharsets.ISO_8859_1
        .decode(output.head(output.size()))
        .toString()
        .replace("\r\n", "|");
  }

  @ParameterizedTest
  @MethodSource("replies")
  void reply_isEncodedForEachProtocol(Reply reply, String resp2, String resp3) {
    writer.write(reply, 2);
    writer.write(reply, 3);

    assertThat(written()).isEqualTo(resp2 + resp3);
  }

  @Test
  void replyBeyondTheLimit_leavesNoPartOfItself() {
    writer.write(Reply.OK, 2);

    assertThat(writer.write(new Reply.Array(Collections.nCopies(Integer.MAX_VALUE, Reply.ONE)), 2))
        .isFalse();
    assertThat(written()).isEqualTo("+OK|");
  }

  @Test
  void arrayWithTooManyElements_readsNone_andOneThatFailsLeavesNoBytes() {
    ByteQueue output = new ByteQueue();
    ReplyWriter writer = new ReplyWriter(output, 1_000);
    List<Reply> unreadable = new ComputedList<>(1_000, index -> {
      throw new IllegalStateException("lost page");
    });

    assertThat(writer.write(new Reply.Array(unreadable), 2)).isFalse();
    assertThatThrownBy(() -> writer.write(new Reply.Array(unreadable.subList(0, 1)), 2))
        .hasMessage("lost page");
    assertThat(output.size()).isZero();
  }
}

package io.miso.app.redisclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.miso.redis.resp.Reply;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReplyReaderPropertyTest {
  private static final int SEEDS = 500;

  /** A request has the encoding of an array of bulk strings. */
  private static Reply writeRandomArray(Random random, ByteArrayOutputStream out)
      throws IOException {
    Request request = Request.of();
    List<Reply> elements = new ArrayList<>();
    for (int i = random.nextInt(6); i >= 0; i--) {
      byte[] bytes = new byte[random.nextInt(40)];
      random.nextBytes(bytes);
      request.add((Object) bytes);
      elements.add(new Reply.Bulk(bytes));
    }
    request.writeTo(out);
    return new Reply.Array(elements);
  }

  @Test
  void replyAfterASkippedOne_isReadIntact() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Reply first = writeRandomArray(random, out);
      Reply second = writeRandomArray(random, out);
      ReplyReader reader = new ReplyReader(new ByteArrayInputStream(out.toByteArray()));

      assertThat(reader.read(random.nextInt(400)))
          .as("seed %d", seed)
          .isIn(first, ReplyReader.TOO_LARGE);
      assertThat(reader.read(1_000)).as("seed %d", seed).isEqualTo(second);
    }
  }

  @Test
  void damagedBytes_giveAReplyOrAnIoException() throws IOException {
    String syntax = "*$:+-\r\n0123456789";
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      writeRandomArray(random, out);
      byte[] bytes = out.toByteArray();
      for (int i = 0; i < 3; i++) {
        bytes[random.nextInt(bytes.length)] = (byte) syntax.charAt(random.nextInt(syntax.length()));
      }
      Throwable thrown =
          catchThrowable(() -> new ReplyReader(new ByteArrayInputStream(bytes)).read(1_000));

      assertThat(thrown == null || thrown instanceof IOException)
          .as("seed %d", seed)
          .isTrue();
    }
  }
}

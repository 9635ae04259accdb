package io.miso.redis.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RequestParserTest {

  private static final int MAX_REQUEST_BYTES = 1 << 20;
  private static final String SYNTAX = "*$\r\n-+0123456789 \"'\\x";

  private record Limits(boolean isAuthenticated, long maxBulkBytes)
      implements RequestParser.Limits {}

  /** The requests in an input, and the error that ended it, if any. */
  private record Parsed(List<List<String>> requests, String error) {}

  private static Parsed parse(String input) {
    return parse(input, input::length);
  }

  /** Feeds the input in chunks, and checks that the parser's memory stays proportional to the input so far. */
  private static Parsed parse(String input, Supplier<Integer> chunkSizes) {
    RequestParser parser = new RequestParser(new Limits(true, 100_000), MAX_REQUEST_BYTES);
    byte[] bytes = input.getBytes(StandardCharsets.ISO_8859_1);
    List<List<String>> requests = new ArrayList<>();
    ByteQueue queue = new ByteQueue();
    int fed = 0;
    try {
      while (fed < bytes.length) {
        int count = Math.min(chunkSizes.get(), bytes.length - fed);
        queue.add(ByteBuffer.wrap(bytes, fed, count));
        fed += count;
        ByteBuffer view = queue.head(queue.size());
        for (byte[][] args = parser.next(view); args != null; args = parser.next(view)) {
          requests.add(Stream.of(args)
              .map(arg -> new String(arg, StandardCharsets.ISO_8859_1))
              .toList());
        }
        queue.removeFirst(queue.size() - view.remaining());
        assertThat(parser.bufferedBytes()).isLessThanOrEqualTo(5L * fed);
      }
      return new Parsed(requests, "");
    } catch (ProtocolException e) {
      return new Parsed(requests, String.valueOf(e.getMessage()));
    }
  }

  private static char anyByte(Random random) {
    return random.nextBoolean()
        ? SYNTAX.charAt(random.nextInt(SYNTAX.length()))
        : (char) random.nextInt(256);
  }

  private static String anyArgument(Random random) {
    return Stream.generate(() -> String.valueOf(anyByte(random)))
        .limit(random.nextInt(1 + random.nextInt(40)))
        .collect(Collectors.joining());
  }

  private static List<List<String>> anyRequests(Random random) {
    return Stream.generate(() -> Stream.generate(() -> anyArgument(random))
            .limit(1 + random.nextInt(4))
            .toList())
        .limit(1 + random.nextInt(4))
        .toList();
  }

  private static String encode(List<List<String>> requests, Random random) {
    return requests.stream()
        .map(args -> random.nextInt(4) == 0 ? inline(args) : multibulk(args))
        .collect(Collectors.joining());
  }

  private static String multibulk(List<String> args) {
    return args.stream()
        .map(arg -> "$" + arg.length() + "\r\n" + arg + "\r\n")
        .collect(Collectors.joining("", "*" + args.size() + "\r\n", ""));
  }

  private static String inline(List<String> args) {
    return args.stream()
        .map(arg -> arg.chars()
            .mapToObj(each -> "\\x" + Integer.toHexString(0x100 | each).substring(1))
            .collect(Collectors.joining("", "\"", "\"")))
        .collect(Collectors.joining(" ", "", "\r\n"));
  }

  private static String mutate(String input, Random random) {
    StringBuilder text = new StringBuilder(input);
    for (int left = 1 + random.nextInt(4); left > 0 && !text.isEmpty(); left--) {
      int at = random.nextInt(text.length());
      switch (random.nextInt(5)) {
        case 0 -> text.setCharAt(at, anyByte(random));
        case 1 -> text.insert(at, anyByte(random));
        case 2 -> text.deleteCharAt(at);
        case 3 -> text.insert(at, random.nextLong() >> random.nextInt(64));
        default -> text.insert(at, text.substring(random.nextInt(text.length())));
      }
    }
    return text.toString();
  }

  @Test
  void encodedRequests_areParsedBack_howeverTheyAreSplit() {
    Seeds.forAll(random -> {
      List<List<String>> requests = anyRequests(random);

      assertThat(parse(encode(requests, random), () -> 1 + random.nextInt(20)))
          .isEqualTo(new Parsed(requests, ""));
    });
  }

  @Test
  void mutatedInput_givesTheSameRequestsAndError_howeverItIsSplit() {
    Seeds.forAll(random -> {
      String input = mutate(encode(anyRequests(random), random), random);

      assertThat(parse(input, () -> 1 + random.nextInt(20))).isEqualTo(parse(input));
    });
  }

  @Test
  void inlineCommand_hasQuotesAndEscapes() {
    assertThat(parse("set  \"a b\\n\\x41\" 'c\\'d\\n' e\"f\"\n").requests())
        .containsExactly(List.of("set", "a b\nA", "c'd\\n", "ef"));
  }

  @Test
  void emptyRequests_areSkipped() {
    assertThat(parse("\r\n*0\r\n*-10\r\nPING\r\n").requests()).containsExactly(List.of("PING"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "*x|; invalid multibulk length",
        "*01|; invalid multibulk length",
        "*3000000000|; invalid multibulk length",
        "*1|$-1|; invalid bulk length",
        "*1|$|; invalid bulk length",
        "*1|$100001|; invalid bulk length",
        "*1|$99999999999999999999|; invalid bulk length",
        "*1|:1|; expected '$', got ':'",
        "set \"a|; unbalanced quotes in request",
        "set \"a\"b|; unbalanced quotes in request"
      })
  void malformedRequest_getsTheErrorOfRedis(String lines, String error) {
    assertThat(parse(lines.replace("|", "\r\n")).error()).isEqualTo("ERR Protocol error: " + error);
  }

  @Test
  void lineWithoutEnd_isRefusedAtTheLimit() {
    String endless = "1".repeat(RequestParser.MAX_LINE_BYTES + 1);

    assertThat(parse(endless).error()).endsWith("too big inline request");
    assertThat(parse("*" + endless).error()).endsWith("too big mbulk count string");
    assertThat(parse("*1\r\n$" + endless).error()).endsWith("too big bulk count string");
  }

  @Test
  void argumentsThatExceedTheRequestLimitTogether_areRefused() {
    assertThat(parse(multibulk(Collections.nCopies(11, "x".repeat(100_000)))).error())
        .contains("the request is larger than");
  }
}

package io.miso.redis;

import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A blocking RESP2 and RESP3 client. Strings contain one byte per character. */
public final class TestClient implements AutoCloseable {

  private static final int TIMEOUT_MS = 30_000;

  /** Leaves the CPU to the nodes that a test waits for. */
  private static final long POLL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  private final Socket socket;
  private final InputStream input;

  public TestClient(int port) {
    this(unchecked(() -> new Socket(InetAddress.getLoopbackAddress(), port)));
  }

  public TestClient(Socket socket) {
    this.socket = socket;
    this.input = unchecked(() -> {
      socket.setSoTimeout(TIMEOUT_MS);
      socket.setTcpNoDelay(true);
      return new BufferedInputStream(socket.getInputStream());
    });
  }

  /** Connects to the shared node as a new function, whose databases are empty. */
  public static TestClient isolated() {
    return TestNode.shared().connect(TestNode.newFunction());
  }

  /** Sends a command and returns its reply in the form of {@link #format}. See {@link #send} for the arguments. */
  public String call(String... command) {
    return format(reply(command));
  }

  /** Sends a command and returns its reply. See {@link #send} for the arguments. */
  public Reply reply(String... command) {
    send(command);
    return read();
  }

  /** Repeats an inline command until its reply meets a condition, and returns that reply. */
  public String callUntil(String command, Predicate<String> condition) {
    CompletableFuture<Boolean> timeout =
        new CompletableFuture<Boolean>().completeOnTimeout(true, TIMEOUT_MS, TimeUnit.MILLISECONDS);
    String reply = call(command);
    while (!condition.test(reply)) {
      if (timeout.isDone()) {
        throw new AssertionError(command + " still returns " + reply);
      }
      LockSupport.parkNanos(POLL_PAUSE_NANOS);
      reply = call(command);
    }
    timeout.complete(false);
    return reply;
  }

  /** Waits until exactly this number of the function's clients are blocked. */
  public void awaitBlocked(int clients) {
    callUntil(
        "CLIENT LIST",
        list -> list.lines().filter(line -> line.contains(" flags=b")).count() == clients);
  }

  /** Sends a command without reading. A single string is an inline command, such as {@code SET k "a b"}; several strings are the exact arguments. */
  public void send(String... command) {
    if (command.length == 1) {
      sendRaw(command[0] + "\r\n");
    } else {
      sendRaw(Stream.of(command)
          .map(arg -> "$" + arg.length() + "\r\n" + arg + "\r\n")
          .collect(Collectors.joining("", "*" + command.length + "\r\n", "")));
    }
  }

  public void sendRaw(String bytes) {
    try {
      socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the next reply or message in the form of {@link #format}. */
  public String next() {
    return format(read());
  }

  public Reply read() {
    return unchecked(this::parse);
  }

  /** Waits for the next byte, and returns true if the server has closed the connection instead. */
  public boolean isClosedByServer() {
    return unchecked(() -> {
      try {
        return input.read() < 0;
      } catch (SocketException reset) {
        return true;
      }
    });
  }

  /** Formats a reply: strings, errors and numbers as their text, null as {@code nil}, a map as {@code {k, v}} and other aggregates as {@code [a, b]}. */
  public static String format(Reply reply) {
    if (reply instanceof Reply.Status status) {
      return status.text();
    } else if (reply instanceof Reply.Failure failure) {
      return failure.text();
    } else if (reply instanceof Reply.Int integer) {
      return Long.toString(integer.value());
    } else if (reply instanceof Reply.Bulk bulk) {
      return new String(bulk.bytes(), StandardCharsets.ISO_8859_1);
    } else if (reply instanceof Reply.Real real) {
      return Numbers.format(real.value());
    } else if (reply instanceof Reply.Bool bool) {
      return Boolean.toString(bool.value());
    } else if (reply instanceof Reply.BigNumber big) {
      return big.digits();
    } else if (reply instanceof Reply.Verbatim verbatim) {
      return verbatim.text();
    } else if (reply instanceof Reply.Array array) {
      return format(array.elements(), "[", "]");
    } else if (reply instanceof Reply.Members members) {
      return format(members.elements(), "[", "]");
    } else if (reply instanceof Reply.Push push) {
      return format(push.elements(), "[", "]");
    } else if (reply instanceof Reply.Entries entries) {
      return format(entries.keysAndValues(), "{", "}");
    }
    return "nil";
  }

  private static String format(List<? extends Reply> replies, String open, String close) {
    return replies.stream().map(TestClient::format).collect(Collectors.joining(", ", open, close));
  }

  private Reply parse() throws IOException {
    String line = line();
    String text = line.substring(1);
    return switch (line.charAt(0)) {
      case '+' -> new Reply.Status(text);
      case '-' -> new Reply.Failure(text);
      case ':' -> Reply.of(Long.parseLong(text));
      case '_' -> Reply.NULL;
      case '#' -> new Reply.Bool(text.equals("t"));
      case ',' -> new Reply.Real(Numbers.parseDouble(text.getBytes(StandardCharsets.ISO_8859_1)));
      case '(' -> new Reply.BigNumber(text);
      case '$' -> text.equals("-1") ? Reply.NULL : Reply.text(bulk(text));
      case '=' -> {
        String verbatim = bulk(text);
        yield new Reply.Verbatim(verbatim.substring(0, 3), verbatim.substring(4));
      }
      case '*' ->
        text.equals("-1") ? Reply.NULL_ARRAY : new Reply.Array(elements(Integer.parseInt(text)));
      case '~' -> new Reply.Members(elements(Integer.parseInt(text)));
      case '>' -> new Reply.Push(elements(Integer.parseInt(text)));
      case '%' -> new Reply.Entries(elements(2 * Integer.parseInt(text)));
      default -> throw new IOException("not a reply: " + line);
    };
  }

  private List<Reply> elements(int count) throws IOException {
    List<Reply> elements = new ArrayList<>();
    while (elements.size() < count) {
      elements.add(parse());
    }
    return elements;
  }

  private String bulk(String length) throws IOException {
    String text =
        new String(input.readNBytes(Integer.parseInt(length)), StandardCharsets.ISO_8859_1);
    input.skipNBytes(2);
    return text;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = input.read(); next != '\r'; next = input.read()) {
      if (next < 0) {
        throw new EOFException("the server has closed the connection");
      }
      line.append((char) next);
    }
    input.skipNBytes(1);
    return line.toString();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private interface Io<T> {
    T run() throws IOException;
  }

  private static <T> T unchecked(Io<T> io) {
    try {
      return io.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.process.Exit;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.Screen;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.TimeText;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code miso top}: shows a live view of a node's activity. */
@Command(
    name = "top",
    description = {
      "Show a live view of replication lag per peer and traffic per function.",
      "On a terminal, press q or Ctrl-C to quit. Otherwise prints plain text, with an empty line after each refresh."
    })
public final class TopCommand implements Callable<Integer> {
  @Mixin
  private NodeOption node = new NodeOption();

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      converter = Interval.class,
      description =
          "Time between refreshes: seconds, or a duration such as 500ms or 1m30s. Default: 2.")
  private Duration interval = Duration.ofSeconds(2);

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Exit after this many refreshes. Default: no limit.")
  private long count = Long.MAX_VALUE;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (count <= 0) {
      throw new Misuse("--count must be at least 1");
    }
    Address address = node.address();
    StatusResponse first = NodeConnection.status(address);
    Optional<Screen> screen = output.isForPeople() ? Screen.open() : Optional.empty();
    if (screen.isPresent()) {
      Exit.cleanlyOnSignal();
      Exit.onExit(screen.get()::close);
      show(address, first, screen.get());
    } else {
      print(address, first);
    }
    return 0;
  }

  /** A number without a unit means seconds. */
  static final class Interval implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String word) {
      return TimeText.duration(word)
          .or(() -> word.matches("[0-9.]+") ? TimeText.duration(word + "s") : Optional.empty())
          .orElseThrow(() -> new TypeConversionException(
              "'" + word + "' is not a positive number of seconds or a duration such as 1m30s"));
    }
  }

  private void show(Address address, StatusResponse first, Screen screen) {
    StatusResponse before = first;
    screen.show(new TopPage(first, first).lines());
    for (long look = 1; look < count && !screen.awaitLeaving(interval); look++) {
      try {
        StatusResponse now = NodeConnection.status(address);
        screen.show(new TopPage(before, now).lines());
        before = now;
      } catch (UserFailure away) { // usually the node is restarting
        screen.show(List.of(Printable.of(String.valueOf(away.getMessage()))));
      }
    }
  }

  private void print(Address address, StatusResponse first) {
    StatusResponse before = first;
    StatusResponse now = first;
    long look = 1;
    while (print(new TopPage(before, now)) && look < count) {
      Stopwatch.await(interval, () -> false);
      before = now;
      now = NodeConnection.status(address);
      look++;
    }
  }

  private boolean print(TopPage page) {
    return output.print(
        () -> {
          List<String> lines = new ArrayList<>(page.lines());
          lines.add("");
          return lines;
        },
        () -> List.of(page.object()));
  }
}

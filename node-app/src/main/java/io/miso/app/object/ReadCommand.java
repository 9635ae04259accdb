package io.miso.app.object;

import io.miso.app.object.FunctionArguments.ObjectArguments;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Table;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.TypeViews.StoredType;
import io.miso.sdk.CrdtEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base class of the commands that show values. */
public abstract class ReadCommand implements Callable<Integer> {
  @Mixin
  ObjectArguments where = new ObjectArguments();

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      converter = FunctionArguments.Name.class,
      description = "Name of the CRDT. Default: everything in the object.")
  private @Nullable String name;

  @Mixin
  PathOptions path = new PathOptions();

  @Mixin
  Output output = new Output();

  private ReadCommand() {}

  /** Null for everything in the object. */
  @Nullable
  String name() {
    if (name == null && !(path.keys.isEmpty() && path.type().isEmpty())) {
      throw new Misuse("--key and --type require a NAME");
    }
    return name;
  }

  /** {@code miso get}: prints a function's value as one node sees it. */
  @Command(
      name = "get",
      description = {
        "Print a value of any type: one line per element of a collection or register, or per key of a map.",
        "Objects, arrays and strings with line breaks are printed as JSON.",
        "Registers the function with the node for ten minutes."
      })
  public static final class Get extends ReadCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "For a set, sorted set, list or log: print only the first N elements.")
    private @Nullable Integer limit;

    @Option(
        names = "--reverse",
        description =
            "For a set, sorted set, list or log: start with the last element, the highest score or the newest entry.")
    private boolean reverse;

    @Override
    public Integer call() {
      @Nullable String asked = name();
      if (limit != null && limit < 1) {
        throw new Misuse("--limit must be at least 1, not " + limit);
      }
      if (asked == null && selects()) {
        throw new Misuse("--limit and --reverse require a NAME");
      }
      return FunctionObject.use(where, object -> asked == null ? all(object) : one(object, asked));
    }

    private int one(FunctionObject object, String name) {
      TypedPlace<?> place = object.existing(name, path);
      Object value = read(place);
      output.print(
          () -> ValueLines.of(value),
          () -> List.of(withStoredType(
              ValueLines.members(object.object(), name, path.keys, place.kind(), value),
              object.redisType(name))));
      return 0;
    }

    private boolean selects() {
      return reverse || limit != null;
    }

    private Object read(TypedPlace<?> place) {
      if (selects() && !place.isScannable()) {
        throw new Misuse(place.label() + " has type " + place.kind().label()
            + ", which does not support --limit or --reverse");
      }
      return selects() || (place.isScannable() && ValueLines.isCollection(place.kind()))
          ? place.scan(reverse, limit == null ? Integer.MAX_VALUE : limit)
          : place.read();
    }

    private int all(FunctionObject object) {
      List<CrdtEntry> entries = object.entries().toList();
      output.print(
          () -> table(object, entries),
          () -> entries.stream().map(entry -> members(object, entry)).toList());
      return 0;
    }

    private static Map<String, @Nullable Object> members(FunctionObject object, CrdtEntry entry) {
      TypedPlace<?> place = object.at(entry);
      return withStoredType(
          ValueLines.members(object.object(), entry.name(), List.of(), place.kind(), place.read()),
          FunctionObject.redisType(entry));
    }

    private static Map<String, @Nullable Object> withStoredType(
        Map<String, @Nullable Object> members, Optional<StoredType> stored) {
      stored.ifPresent(type -> members.put("storedType", type.label()));
      return members;
    }

    private static List<String> table(FunctionObject object, List<CrdtEntry> entries) {
      Table table = new Table("NAME", "TYPE", "VALUE");
      for (CrdtEntry entry : entries) {
        TypedPlace<?> place = object.at(entry);
        table.row(
            entry.name(),
            TypeViews.named(entry.type())
                .map(StoredType::label)
                .orElse(place.kind().label()),
            ValueLines.inOne(place.read()));
      }
      return table.isEmpty() ? List.of() : table.lines("");
    }
  }

  /** {@code miso watch}: prints a function's values, and every change to them. */
  @Command(
      name = "watch",
      description = {
        "Print a value, or everything in an object, then one line per change until Ctrl-C.",
        "Rapid changes may be combined into one line. Registers the function with the node while it runs."
      })
  public static final class Watch extends ReadCommand {
    @Option(
        names = "--count",
        paramLabel = "LINES",
        description = "Exit after this many lines. Default: no limit.")
    private long count = Long.MAX_VALUE;

    @Option(
        names = "--new-entries",
        description = "Omit the entries of a log or stream that were already printed.")
    private boolean omitsKnownEntries;

    @Override
    public Integer call() {
      if (count <= 0) {
        throw new Misuse("--count must be at least 1, not " + count);
      }
      @Nullable String asked = name();
      return FunctionObject.use(where, object -> {
        ChangeLines lines = new ChangeLines(object.object(), this, count, omitsKnownEntries);
        var watch = object.object().watch(asked == null ? "" : asked, lines);
        try {
          lines.end().get();
          return 0;
        } catch (ExecutionException e) {
          throw e.getCause() instanceof RuntimeException why ? why : new IllegalStateException(e);
        } catch (InterruptedException e) {
          throw new UserFailure("interrupted", e);
        } finally {
          watch.close();
        }
      });
    }
  }
}

package io.miso.app.object;

import io.miso.app.object.FunctionArguments.CrdtOrObjectArguments;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.TypedPlace;
import io.miso.sdk.Expiring;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code miso expire}: sets, removes or shows the expiry time of a value or a whole object. */
@Command(
    name = "expire",
    description = {
      "Set the TTL or expiry time of a value, and print the expiry time. Without TIME, only print it.",
      "An expired value reads as never written, on all nodes. Registers the function with the node for ten minutes."
    })
public final class ExpireCommand implements Callable<Integer> {
  @Mixin
  private CrdtOrObjectArguments where = new CrdtOrObjectArguments();

  /** Null if the expiry time is only shown. */
  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "TIME",
      converter = End.Word.class,
      description =
          "A TTL such as 90s, 1h30m or 7d; a timestamp such as 2030-12-31T23:00Z; or never, which removes the expiry time.")
  private @Nullable End end;

  @Option(names = "--all", description = "Apply to every CRDT in the object, instead of one NAME.")
  private boolean all;

  @Mixin
  private PathOptions path = new PathOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    @Nullable String first = where.name;
    if (all ? end != null : first == null) {
      throw new Misuse("give either a NAME, or --all for everything in the object");
    }
    if (first != null && !all) {
      return FunctionObject.use(where, object -> one(object, first));
    }
    if (!path.keys.isEmpty() || path.type().isPresent()) {
      throw new Misuse("--key and --type require a NAME and cannot be used with --all");
    }
    @Nullable End wanted = first == null ? null : inPlaceOfName(first);
    return FunctionObject.use(where, object -> all(object, wanted));
  }

  private static End inPlaceOfName(String word) {
    try {
      return new End.Word().convert(word);
    } catch (TypeConversionException e) {
      throw new Misuse("--all takes a TIME and no NAME: " + e.getMessage());
    }
  }

  private int one(FunctionObject object, String only) {
    TypedPlace<?> place = object.existing(only, path);
    Expiring value = place.expiring();
    @Nullable End wanted = end;
    if (wanted != null && !wanted.setOf(value)) {
      throw object.nothing(place.label());
    }
    Map<String, Object> what = new LinkedHashMap<>();
    what.put("name", only);
    if (!path.keys.isEmpty()) {
      what.put("keys", path.keys);
    }
    what.put("type", place.kind().label());
    return report(object, what, value.expiresAt().or(() -> passed(wanted)));
  }

  private int all(FunctionObject object, @Nullable End wanted) {
    int there = Math.toIntExact(object.entries().count());
    int crdts = wanted == null ? there : wanted.setOfAll(object.object());
    if (crdts == 0) {
      throw new UserFailure("this object of function '%s' has no CRDT that can expire on %s"
          .formatted(object.object().function(), object.address()));
    }
    // Any skipped CRDT is a BoundedCounter, which keeps the object from expiring.
    Optional<Instant> expires =
        object.object().expiresAt().or(() -> crdts < there ? Optional.empty() : passed(wanted));
    return report(object, Map.of("crdts", crdts), expires);
  }

  private static Optional<Instant> passed(@Nullable End wanted) {
    return wanted == null ? Optional.empty() : wanted.passed();
  }

  private int report(FunctionObject object, Map<String, Object> what, Optional<Instant> expires) {
    Map<String, @Nullable Object> line = new LinkedHashMap<>();
    line.put("function", object.object().function());
    line.put("object", object.object().id());
    line.putAll(what);
    line.put("expiresAtMs", expires.map(Instant::toEpochMilli).orElse(null));
    output.print(
        () -> List.of(expires.map(Instant::toString).orElse(End.NEVER)), () -> List.of(line));
    return 0;
  }
}

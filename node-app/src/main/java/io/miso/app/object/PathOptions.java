package io.miso.app.object;

import io.miso.sdk.binding.CrdtKind;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that select a value nested in maps, and its type. */
final class PathOptions {
  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      description =
          "If NAME is a map, use the value under this key. Repeat for nested maps, outermost key first.")
  List<String> keys = List.of();

  @Option(
      names = {"-t", "--type"},
      paramLabel = "TYPE",
      converter = Type.class,
      completionCandidates = Types.class,
      description =
          "Data type of a new value, or the type to use if a key has several: ${COMPLETION-CANDIDATES}.")
  private @Nullable CrdtKind type;

  Optional<CrdtKind> type() {
    return Optional.ofNullable(type);
  }

  /** Parses the name of a type, ignoring case. */
  static final class Type implements ITypeConverter<CrdtKind> {
    @Override
    public CrdtKind convert(String name) {
      return Arrays.stream(CrdtKind.values())
          .filter(
              kind -> kind.label().toLowerCase(Locale.ROOT).equals(name.toLowerCase(Locale.ROOT)))
          .findFirst()
          .orElseThrow(() -> new TypeConversionException(
              "unknown data type '" + name + "'; use one of " + String.join(", ", new Types())));
    }
  }

  /** All types, for the help text and for shell completion. */
  static final class Types implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(CrdtKind.values()).map(CrdtKind::label).sorted().iterator();
    }
  }
}

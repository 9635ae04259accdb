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

/** The way from a CRDT into the maps in it, and the type of what is there. */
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

  /** Under the names that the catalogue has for them, in upper or lower case. */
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

  /** All types, for the help text and for shells. */
  static final class Types implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(CrdtKind.values()).map(CrdtKind::label).sorted().iterator();
    }
  }
}

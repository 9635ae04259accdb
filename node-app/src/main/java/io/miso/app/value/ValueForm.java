package io.miso.app.value;

import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.sdk.Element;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** How a value on the command line is read: the option {@code --as}. */
public final class ValueForm {
  private static final String TEXT = "text";
  private static final String JSON = "json";

  @Option(
      names = "--as",
      paramLabel = "FORM",
      converter = Name.class,
      completionCandidates = Names.class,
      description =
          "How to read VALUE: 'text' takes it literally, 'json' rejects anything but valid JSON.")
  private @Nullable String form;

  public boolean isText() {
    return TEXT.equals(form);
  }

  /**
   * Parses an element.
   *
   * @param there supplies the kinds of the existing elements; it may be slow, so it is called only
   *     if it affects the result
   */
  public Element element(String word, Supplier<Kinds> there) {
    if (JSON.equals(form)) {
      return ElementWord.json(word)
          .orElseThrow(() -> new Misuse("VALUE is not valid JSON: " + word));
    }
    return isText() || ElementWord.isText(word)
        ? ElementWord.text(word)
        : ElementWord.of(word, there.get());
  }

  /** Validates the option's value. */
  public static final class Name implements ITypeConverter<String> {
    @Override
    public String convert(String name) {
      if (!name.equals(TEXT) && !name.equals(JSON)) {
        throw new TypeConversionException("must be text or json, not '" + name + "'");
      }
      return name;
    }
  }

  /** The option's values, for the help text and for shell completion. */
  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return List.of(TEXT, JSON).iterator();
    }
  }
}

package io.miso.bench.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What follows the name of a benchmark: options, each with a value. */
public final class Arguments {

  /** Its message is a line for the user. */
  public static final class Wrong extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public Wrong(String message) {
      super(message);
    }
  }

  private record Option(String name, String value) {}

  private final List<Option> options = new ArrayList<>();

  /**
   * Reads the command line.
   *
   * @param known names of options
   * @throws IllegalArgumentException with a line for the user
   */
  public Arguments(Set<String> known, String... args) {
    for (int i = 0; i < args.length; i += 2) {
      if (!known.contains(args[i])) {
        throw new Wrong("unknown option '" + args[i] + "'");
      }
      if (i + 1 == args.length) {
        throw new Wrong("'" + args[i] + "' needs a value");
      }
      options.add(new Option(args[i], args[i + 1]));
    }
  }

  /** Every value of an option that may be repeated. */
  public List<String> all(String name) {
    return options.stream()
        .filter(option -> option.name().equals(name))
        .map(Option::value)
        .toList();
  }

  /**
   * The last value of an option.
   *
   * @param otherwise where it was not given
   * @throws IllegalArgumentException with a line for the user
   */
  public int number(String name, int least, int otherwise) {
    List<String> given = all(name);
    return given.isEmpty() ? otherwise : number(name, least, given.get(given.size() - 1));
  }

  /**
   * Reads an option that may be repeated, or have several names separated by commas.
   *
   * @param known the choices, each named by its {@code toString}
   * @return the named choices in the order of the command line, or {@code otherwise} if the option was not given
   * @throws Wrong if a name is unknown
   */
  public <T> List<T> choose(String option, List<T> known, List<T> otherwise) {
    return all(option).isEmpty()
        ? otherwise
        : names(option).map(name -> named(option, name, known)).distinct().toList();
  }

  /** Like {@link #choose}, but keeps the order of the known choices, and accepts {@code none}. */
  public <T> List<T> subset(String option, List<T> known, List<T> otherwise) {
    List<T> chosen = names(option)
        .filter(name -> !name.equals("none"))
        .map(name -> named(option, name, known))
        .toList();
    return all(option).isEmpty()
        ? otherwise
        : known.stream().filter(chosen::contains).toList();
  }

  private Stream<String> names(String option) {
    return all(option).stream().flatMap(names -> Stream.of(names.split(",", -1)));
  }

  private static <T> T named(String option, String name, List<T> known) {
    return known.stream()
        .filter(each -> String.valueOf(each).equals(name))
        .findFirst()
        .orElseThrow(() -> new Wrong(option + ": '" + name + "' is not one of " + known));
  }

  /** A command line that is nothing but sizes. */
  public static List<Integer> sizes(int least, List<Integer> otherwise, String... args) {
    return args.length == 0
        ? otherwise
        : Stream.of(args).map(size -> number("size", least, size)).toList();
  }

  /** A number that somebody typed. */
  public static int number(String name, int least, String text) {
    try {
      int number = Integer.parseInt(text);
      if (number >= least) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Said below.
    }
    throw new Wrong(name + ": '" + text + "' is not an integer of at least " + least);
  }
}

package io.miso.app.object;

import io.miso.app.object.FunctionArguments.CrdtArguments;
import io.miso.app.object.FunctionObject.Place;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.CollectionLines;
import io.miso.app.value.ElementLine;
import io.miso.app.value.ElementWord;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueForm;
import io.miso.app.value.ValueLines;
import io.miso.node.operation.TypeViews.StoredType;
import io.miso.sdk.Document;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.CrdtKind.Trait;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The base class of the commands that write a value. */
public abstract class ChangeCommand implements Callable<Integer> {
  private static final String REST_IS_NO_OPTION = "--";

  @Spec
  private @Nullable CommandSpec spec;

  @Mixin
  CrdtArguments where = new CrdtArguments();

  @Parameters(
      index = "2",
      paramLabel = "VALUE",
      converter = Word.class,
      description =
          "Read as JSON if it is valid JSON, otherwise as text. If the CRDT holds only text, read as text unless it is in double quotes.")
  Object value = "";

  @Mixin
  ValueForm form = new ValueForm();

  @Mixin
  PathOptions path = new PathOptions();

  @Mixin
  Output output = new Output();

  private ChangeCommand() {}

  @Override
  public Integer call() {
    return FunctionObject.use(where, this::change);
  }

  /** Performs the write, and returns the exit code. */
  abstract int change(FunctionObject object);

  /**
   * Returns the value as it was typed.
   *
   * @throws Misuse if it is a mistyped option. To allow negative numbers, the parser treats unknown
   *     options as values.
   */
  String word() {
    String word = value.toString();
    if (word.startsWith("-") && ElementWord.isText(word) && !isAfterLastOption()) {
      throw new Misuse("unknown option '" + word + "'. If it is a value, put -- before it");
    }
    return word;
  }

  private boolean isAfterLastOption() {
    return spec != null
        && spec.commandLine().getParseResult().originalArgs().contains(REST_IS_NO_OPTION);
  }

  /** Returns the value as a counter amount, or empty if it is not a 64-bit integer. */
  Optional<Long> amount() {
    try {
      return form.isText() ? Optional.empty() : Optional.of(Long.valueOf(value.toString()));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** The value as an element; see {@link ValueForm#element}. */
  Element element(Supplier<Kinds> there) {
    return form.element(word(), there);
  }

  /** Prints the result: these lines as text, or JSON in the format of {@code get}. */
  int report(FunctionObject object, TypedPlace<?> place, List<String> lines) {
    output.print(
        () -> lines,
        () -> List.of(ValueLines.members(
            object.object(), where.name, path.keys, place.kind(), place.read())));
    return 0;
  }

  /** Prints what the write returned: as one line of text, or as the member {@code result} of the JSON. */
  int reportResult(FunctionObject object, TypedPlace<?> place, Object result) {
    output.print(() -> List.of(result.toString()), () -> {
      Map<String, @Nullable Object> members =
          ValueLines.members(object.object(), where.name, path.keys, place.kind(), place.read());
      members.put("result", result);
      return List.of(members);
    });
    return 0;
  }

  /** Converts amounts to numbers, so that the parser treats them as such too. */
  static final class Word implements ITypeConverter<Object> {
    @Override
    public Object convert(String word) {
      try {
        Long amount = Long.valueOf(word);
        return amount.toString().equals(word) ? amount : word;
      } catch (NumberFormatException e) {
        return word;
      }
    }
  }

  /** {@code miso add}: counts up or down, or adds to a set, on one node. */
  @Command(
      name = "add",
      description = {
        "Add to a counter and print its new value, or add an element to a set, sorted set, list, log or HyperLogLog.",
        "Creates a PNCounter if NAME does not exist. A negative amount subtracts. To create another type, pass --type.",
        "Registers the function with the node for ten minutes."
      })
  public static final class Add extends ChangeCommand {
    @Option(
        names = "--score",
        paramLabel = "AMOUNT",
        description =
            "For a sorted set: add this to the score of the member VALUE, and print the new score.")
    private @Nullable Double score;

    @Option(names = "--front", description = "For a list: add at the front instead of the back.")
    private boolean front;

    @Option(
        names = "--max-length",
        paramLabel = "N",
        description = "For a log: remove the oldest entries beyond this number.")
    private @Nullable Integer maxLength;

    @Option(
        names = "--if-absent",
        description =
            "For a set: print true if the element is new on this node, and false otherwise.")
    private boolean ifAbsent;

    @Option(
        names = "--path",
        paramLabel = "POINTER",
        description =
            "For a document: add a number to the number at this JSON pointer, such as /restarts, or else append VALUE to the array there.")
    private @Nullable String pointer;

    @Override
    public Integer call() {
      try {
        return super.call();
      } catch (UserFailure e) {
        // Adding 0 to a counter is invalid, and the user should not have to start a node to learn
        // that.
        if (e.getCause() instanceof IOException) {
          amount().ifPresent(Add::requireAmount);
        }
        throw e;
      }
    }

    @Override
    int change(FunctionObject object) {
      Place<?> place = object.toWrite(where.name, path);
      Optional<CrdtKind> asked =
          path.type().or(() -> object.redisType(where.name).flatMap(this::counterView));
      TypedPlace<?> typed =
          place.as(place.kind(asked).or(this::impliedKind).orElseGet(() -> counter(place)));
      TypeOptions.require(typed, "--score", score != null, Family.SORTED_SET);
      TypeOptions.require(typed, "--path", pointer != null, Family.DOCUMENT);
      TypeOptions.require(typed, "--front", front, Family.LIST);
      TypeOptions.require(typed, "--max-length", maxLength != null, Family.LOG);
      TypeOptions.require(typed, "--if-absent", ifAbsent, Family.SET);
      return switch (typed.kind().family()) {
        case COUNTER -> report(object, typed, List.of(Long.toString(typed.add(checkedAmount()))));
        case SET -> addToSet(object, typed, element(typed::kinds));
        case SORTED_SET -> {
          double amount = TypeOptions.score(typed, score);
          double sum = typed.sortedSet().add(element(typed::kinds), amount);
          yield reportResult(object, typed, CollectionLines.score(sum));
        }
        case LIST -> {
          Element element = element(typed::kinds);
          yield reportResult(
              object,
              typed,
              front ? typed.list().pushFront(element) : typed.list().pushBack(element));
        }
        case LOG -> reportResult(object, typed, typed.log(cap()).append(element(typed::kinds)));
        case HYPER_LOG_LOG -> {
          typed.hyperLogLog().add(element(typed::kinds));
          yield report(object, typed, List.of());
        }
        case DOCUMENT -> addToDocument(object, typed);
        case FLAG, REGISTER, MULTI_VALUE_REGISTER, MAP ->
          throw new UserFailure(
              typed.label() + " has type " + typed.kind().label()
                  + ", which does not support 'add'. Use 'assign' for a register or flag, or --key for a map");
      };
    }

    private int addToDocument(FunctionObject object, TypedPlace<?> place) {
      if (pointer == null) {
        throw new Misuse("a document needs --path, the JSON pointer of a number or an array");
      }
      Element element = element(place::kinds);
      Document<Element> document = place.document();
      if (element instanceof Element.Numeric amount
          && !(document.get(pointer, ElementType.ELEMENT).orElse(amount)
              instanceof Element.Array)) {
        return reportResult(object, place, document.increment(pointer, amount.value()));
      }
      document.append(pointer, element);
      return report(object, place, List.of());
    }

    private int addToSet(FunctionObject object, TypedPlace<?> set, Element element) {
      if (ifAbsent) {
        return reportResult(object, set, set.set().addIfAbsent(element));
      }
      set.add(element);
      return report(object, set, List.of());
    }

    /** Returns the only type that has one of the given options. */
    private Optional<CrdtKind> impliedKind() {
      if (score != null) {
        return Optional.of(CrdtKind.SORTED_SET);
      }
      if (pointer != null) {
        return Optional.of(CrdtKind.DOCUMENT);
      }
      if (front) {
        return Optional.of(CrdtKind.LIST);
      }
      return maxLength == null ? Optional.empty() : Optional.of(CrdtKind.APPEND_LOG);
    }

    private int cap() {
      if (maxLength != null && maxLength < 1) {
        throw new Misuse("--max-length must be at least 1, not " + maxLength);
      }
      return maxLength == null ? 0 : maxLength;
    }

    /** A Redis string and a field of a Redis hash are listed as registers, but can be incremented. */
    private Optional<CrdtKind> counterView(StoredType type) {
      boolean isMap = type.listedName().equals(CrdtKind.OR_MAP.name());
      return type.hasCounters() && path.keys.size() == (isMap ? 1 : 0)
          ? Optional.of(CrdtKind.PNCOUNTER)
          : Optional.empty();
    }

    private CrdtKind counter(Place<?> place) {
      if (amount().isEmpty() || ifAbsent) {
        throw new Misuse(place.label()
            + " does not exist. To create a set, pass --type ORSet (or GSet, RWSet)"
            + (ifAbsent
                ? ""
                : ". Other types are List, Log, SortedSet and HyperLogLog. A counter needs an integer, not "
                    + word()));
      }
      return CrdtKind.PNCOUNTER;
    }

    private long checkedAmount() {
      Optional<Long> amount = amount();
      amount.ifPresent(Add::requireAmount);
      return amount.orElseThrow(
          () -> new Misuse("a counter needs a 64-bit integer, not " + word()));
    }

    private static void requireAmount(long amount) {
      if (amount == 0 || amount == Long.MIN_VALUE) {
        throw new Misuse("the amount must not be 0 or less than " + -Long.MAX_VALUE);
      }
    }
  }

  /** {@code miso assign}: assigns a register or a flag on one node. */
  @Command(
      name = "assign",
      description = {
        "Assign a value to a register or document, true or false to a flag, or a score to a member of a sorted set.",
        "To create one, pass --type. A MaxRegister keeps the greatest value assigned, a MinRegister the smallest.",
        "Registers the function with the node for ten minutes."
      })
  public static final class Assign extends ChangeCommand {
    @Option(
        names = "--score",
        paramLabel = "SCORE",
        description = "For a sorted set: the score of the member VALUE.")
    private @Nullable Double score;

    @Option(
        names = "--if-absent",
        description =
            "For a register: assign only if it has no value on this node, and print whether it did.")
    private boolean ifAbsent;

    @Option(
        names = "--path",
        paramLabel = "POINTER",
        description =
            "For a document: assign only the part at this JSON pointer, such as /owner/name.")
    private @Nullable String pointer;

    @Override
    int change(FunctionObject object) {
      Place<?> place = object.toWrite(where.name, path);
      TypedPlace<?> typed = place.as(
          place
              .kind(path.type())
              .or(() -> Optional.ofNullable(score).map(given -> CrdtKind.SORTED_SET))
              .orElseThrow(
                  () -> new Misuse(
                      place.label()
                          + " does not exist, or is a flag that is false. Pass its --type, such as LWWRegister or EWFlag")));
      TypeOptions.require(typed, "--score", score != null, Family.SORTED_SET);
      TypeOptions.require(typed, "--path", pointer != null, Family.DOCUMENT);
      TypeOptions.require(
          typed, "--if-absent", ifAbsent, Family.REGISTER, Family.MULTI_VALUE_REGISTER);
      if (ifAbsent) {
        return reportResult(object, typed, typed.assignIfAbsent(element(typed::kinds)));
      }
      Runnable assignment = switch (typed.kind().family()) {
        case FLAG -> () -> typed.assign(truth());
        case REGISTER, MULTI_VALUE_REGISTER -> () -> typed.assign(element(typed::kinds));
        case DOCUMENT ->
          () -> typed.document().set(pointer == null ? "" : pointer, element(typed::kinds));
        case SORTED_SET ->
          () -> typed.sortedSet().put(element(typed::kinds), TypeOptions.score(typed, score));
        case COUNTER, SET, MAP, LIST, LOG, HYPER_LOG_LOG ->
          throw new UserFailure(
              typed.label() + " has type " + typed.kind().label()
                  + ", which does not support 'assign'. Use 'add' for a counter, set, list, log or HyperLogLog, or --key for a map");
      };
      assignment.run();
      return report(object, typed, List.of());
    }

    private boolean truth() {
      Element value = element(() -> Kinds.ANY);
      if (value.kind() != Element.Kind.BOOLEAN) {
        throw new Misuse("a flag must be true or false, not " + word());
      }
      return value.asBoolean();
    }
  }

  /** {@code miso remove}: removes an element from a set, or a key from a map. */
  @Command(
      name = "remove",
      description = {
        "Remove an element from a set or sorted set, a key and its values from a map, or the part of a document at a JSON pointer.",
        "A concurrent addition on another node wins, except in an RWSet.",
        "Registers the function with the node for ten minutes."
      })
  public static final class Remove extends ChangeCommand {

    @Override
    int change(FunctionObject object) {
      TypedPlace<?> place = object.existing(where.name, path);
      boolean canRemove = switch (place.kind().family()) {
        case SET, SORTED_SET, MAP, DOCUMENT -> !place.kind().has(Trait.MONOTONIC);
        case COUNTER, FLAG, REGISTER, MULTI_VALUE_REGISTER, LIST, LOG, HYPER_LOG_LOG -> false;
      };
      if (!canRemove) {
        throw new UserFailure(place.label() + " has type " + place.kind().label()
            + ", which does not support 'remove'. Use 'delete' to delete the whole value");
      }
      if (place.kind().family() == Family.DOCUMENT) {
        place.document().remove(word());
        return report(object, place, List.of());
      }
      Element element = element(place::kinds);
      if (!place.remove(element)) {
        throw new UserFailure(
            place.label() + " does not contain " + ElementLine.of(element) + " on this node");
      }
      return report(object, place, List.of());
    }
  }
}

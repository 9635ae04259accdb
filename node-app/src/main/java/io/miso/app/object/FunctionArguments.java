package io.miso.app.object;

import io.miso.app.connection.NodeOption;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The arguments that select a function and a node. */
class FunctionArguments {
  private static final String CRDT_NAME = "Name of the CRDT.";

  @Mixin
  private NodeOption node = new NodeOption();

  @Parameters(
      index = "0",
      paramLabel = "FUNCTION",
      converter = Name.class,
      description = "Name of the function.")
  String function = "";

  final Address address() {
    return node.address();
  }

  /** A name on the command line, which must not be empty. */
  static final class Name implements ITypeConverter<String> {
    @Override
    public String convert(String argument) {
      if (argument.isEmpty()) {
        throw new TypeConversionException("must not be empty");
      }
      if (Variables.isDamaged(argument)) {
        throw new TypeConversionException(Variables.damage("the name"));
      }
      return argument;
    }
  }

  /** The arguments that select an object, a function and a node. */
  static class ObjectArguments extends FunctionArguments {
    /** Null for the default object. */
    @Option(
        names = {"-o", "--object"},
        paramLabel = "ID",
        converter = Name.class,
        description = "Object id. Default: the function's default object.")
    @Nullable
    String object;
  }

  /** The arguments that select one CRDT. */
  static final class CrdtArguments extends ObjectArguments {
    @Parameters(index = "1", paramLabel = "NAME", converter = Name.class, description = CRDT_NAME)
    String name = "";
  }

  /** The arguments that select one CRDT, or a whole object. */
  static final class CrdtOrObjectArguments extends ObjectArguments {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "NAME",
        converter = Name.class,
        description = CRDT_NAME)
    @Nullable
    String name;
  }
}

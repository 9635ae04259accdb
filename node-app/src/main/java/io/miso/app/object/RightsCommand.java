package io.miso.app.object;

import io.miso.app.object.FunctionArguments.CrdtArguments;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.binding.CrdtKind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base class of the commands for the rights in a bounded counter. Each prints the node's rights afterwards. */
public abstract class RightsCommand implements Callable<Integer> {
  @Mixin
  CrdtArguments where = new CrdtArguments();

  @Mixin
  Output output = new Output();

  private RightsCommand() {}

  /** Runs an action on the counter, and prints the rights that it returns. */
  int run(ToLongFunction<BoundedCounter> action) {
    return FunctionObject.use(where, object -> {
      TypedPlace<?> place = object.existing(where.name, new PathOptions());
      if (place.kind() != CrdtKind.BOUNDED_COUNTER) {
        throw new UserFailure(place.label() + " has type " + place.kind().label()
            + ", but only a BoundedCounter has rights");
      }
      long rights = action.applyAsLong(object.object().getBoundedCounter(where.name));
      output.print(() -> List.of(Long.toString(rights)), () -> {
        Map<String, @Nullable Object> members =
            ValueLines.members(object.object(), where.name, List.of(), place.kind(), place.read());
        members.put("rights", rights);
        return List.of(members);
      });
      return 0;
    });
  }

  /** {@code miso rights}: prints a node's rights. */
  @Command(
      name = "rights",
      description = {
        "Print how much of a BoundedCounter the node can subtract without its peers.",
        "Registers the function with the node for ten minutes."
      })
  public static final class Show extends RightsCommand {
    @Override
    public Integer call() {
      return run(BoundedCounter::getRights);
    }
  }

  /** {@code miso spread}: divides the rights among the nodes. */
  @Command(
      name = "spread",
      description = {
        "Divide the rights in a BoundedCounter evenly among the reachable nodes that run the function, and print this node's share.",
        "Registers the function with the node for ten minutes, so this node gets a share too."
      })
  public static final class Spread extends RightsCommand {
    @Option(
        names = "--continuously",
        description = "Also restore the balance from now on, as stock is added and sold.")
    private boolean continuously;

    @Option(names = "--stop", description = "End continuous spreading, and move no rights.")
    private boolean stop;

    @Override
    public Integer call() {
      if (continuously && stop) {
        throw new Misuse("give either --continuously or --stop");
      }
      return run(counter -> {
        if (stop) {
          counter.stopSpreading();
          return counter.getRights();
        }
        return continuously ? counter.spreadContinuously() : counter.spread();
      });
    }
  }

  /** {@code miso transfer}: moves rights to one node. */
  @Command(
      name = "transfer",
      description = {
        "Move rights in a BoundedCounter to another node, and print the rights that this node has left.",
        "Registers the function with the node for ten minutes."
      })
  public static final class Transfer extends RightsCommand {
    @Parameters(
        index = "2",
        paramLabel = "TO",
        description = "Name or id of the receiving node, as 'status' lists it.")
    private String to = "";

    @Parameters(index = "3", paramLabel = "AMOUNT", description = "The number of rights.")
    private long amount;

    @Override
    public Integer call() {
      if (amount < 1) {
        throw new Misuse("AMOUNT must be at least 1, not " + amount);
      }
      return run(counter -> {
        counter.transfer(to, amount);
        return counter.getRights();
      });
    }
  }
}

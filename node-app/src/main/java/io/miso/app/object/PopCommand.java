package io.miso.app.object;

import io.miso.app.object.FunctionArguments.CrdtArguments;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.UserFailure;
import io.miso.app.value.CollectionLines;
import io.miso.app.value.ElementLine;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.CrdtKind.Trait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code miso pop}: removes one element and prints it. */
@Command(
    name = "pop",
    description = {
      "Remove and print the first element of a list, the member with the lowest score of a sorted set, or some element of a set.",
      "Nodes that pop concurrently can get the same element. Registers the function with the node for ten minutes."
    })
public final class PopCommand implements Callable<Integer> {
  @Mixin
  private CrdtArguments where = new CrdtArguments();

  @Option(names = "--last", description = "Take the last element, or the highest score.")
  private boolean last;

  @Mixin
  private PathOptions path = new PathOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    return FunctionObject.use(where, object -> {
      TypedPlace<?> place = object.existing(where.name, path);
      TypeOptions.require(place, "--last", last, Family.LIST, Family.SORTED_SET);
      Object item =
          pop(place).orElseThrow(() -> new UserFailure(place.label() + " is empty on this node"));
      output.print(() -> List.of(ElementLine.of(CollectionLines.element(item))), () -> {
        Map<String, @Nullable Object> members =
            ValueLines.members(object.object(), where.name, path.keys, place.kind(), null);
        members.remove("value");
        members.put("result", CollectionLines.json(item));
        return List.of(members);
      });
      return 0;
    });
  }

  private Optional<?> pop(TypedPlace<?> place) {
    Family family = place.kind().family();
    if (family == Family.LIST) {
      return last ? place.list().popBack() : place.list().popFront();
    }
    if (family == Family.SORTED_SET) {
      return last ? place.sortedSet().popMax() : place.sortedSet().popMin();
    }
    if (family == Family.SET && !place.kind().has(Trait.MONOTONIC)) {
      return place.pop();
    }
    throw new UserFailure(
        place.label() + " has type " + place.kind().label() + ", which does not support 'pop'");
  }
}

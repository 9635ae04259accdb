package io.miso.app.object;

import io.miso.app.object.FunctionArguments.CrdtOrObjectArguments;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.sdk.StatefulObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code miso delete}: deletes a value, or a whole object, on all nodes. */
@Command(
    name = "delete",
    description = {
      "Delete a value, or with --all everything in an object, on all nodes.",
      "Concurrent writes on other nodes survive. Registers the function with the node for ten minutes."
    })
public final class DeleteCommand implements Callable<Integer> {
  @Mixin
  private CrdtOrObjectArguments where = new CrdtOrObjectArguments();

  /** Required for a whole object, so that a forgotten NAME does not delete everything. */
  @Option(names = "--all", description = "Delete every CRDT in the object, instead of one NAME.")
  private boolean all;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    @Nullable String one = where.name;
    if (all == (one != null)) {
      throw new Misuse("give either a NAME, or --all for everything in the object");
    }
    return FunctionObject.use(where, object -> one == null ? all(object) : one(object, one));
  }

  private int one(FunctionObject object, String only) {
    object.existing(only, new PathOptions());
    if (!object.object().deleteCrdt(only)) {
      throw object.nothing("'" + only + "'");
    }
    return report(object.object(), List.of(), "name", only);
  }

  private int all(FunctionObject object) {
    object.awaitContent();
    int deleted = object.object().delete();
    return report(object.object(), List.of(Integer.toString(deleted)), "deleted", deleted);
  }

  private int report(StatefulObject object, List<String> lines, String member, Object value) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("function", object.function());
    line.put("object", object.id());
    line.put(member, value);
    output.print(() -> lines, () -> List.of(line));
    return 0;
  }
}

package io.miso.app.object;

import io.miso.app.connection.NodeConnection;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Table;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.ObjectEntry;
import io.miso.surroundings.Address;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code miso objects}: lists the objects of a function that have content on a node. */
@Command(
    name = "objects",
    description = {
      "List the objects of a function, with the number of CRDTs that each has on this node.",
      "Does not register the function with the node."
    })
public final class ObjectsCommand implements Callable<Integer> {
  @Mixin
  private FunctionArguments where = new FunctionArguments();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    Address address = where.address();
    List<ObjectEntry> objects = objects(address);
    if (objects.isEmpty()) {
      requireFunction(address);
    }
    output.print(() -> table(objects), () -> objects.stream().map(this::line).toList());
    return 0;
  }

  private List<ObjectEntry> objects(Address address) {
    try (NodeConnection connection = new NodeConnection(address)) {
      return connection.objects(where.function).toList();
    }
  }

  /** Rejects an unknown function, so that a typo does not look like a function without objects. */
  private void requireFunction(Address address) {
    if (NodeConnection.status(address).getFunctionsList().stream()
        .map(FunctionStatus::getFunction)
        .noneMatch(where.function::equals)) {
      throw new UserFailure(
          "the node at %s has no function '%s'; '%s functions' lists its functions"
              .formatted(address, where.function, Launcher.command()));
    }
  }

  private static List<String> table(List<ObjectEntry> objects) {
    Table table = new Table("OBJECT", ">CRDTS", "DEFAULT");
    objects.forEach(object ->
        table.row(object.getObjectId(), object.getCrdts(), object.getIsDefault() ? "yes" : "no"));
    return table.lines("");
  }

  private Map<String, Object> line(ObjectEntry object) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("function", where.function);
    line.put("object", object.getObjectId());
    line.put("default", object.getIsDefault());
    line.put("crdts", object.getCrdts());
    return line;
  }
}

package io.miso.app.trigger;

import io.grpc.StatusRuntimeException;
import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerRequest.Action;
import io.miso.grpc.node.v1.TriggerResponse;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that changes one trigger. */
abstract class TriggerChange implements Runnable {
  @Parameters(index = "0", paramLabel = "NAME", description = "The trigger's name.")
  String name = "";

  @Mixin
  NodeOption node = new NodeOption();

  @Mixin
  Output output = new Output();

  /** @param result completes the sentence that starts with the trigger's name */
  final void change(Action action, String result) {
    var unused = ask(node, TriggerRequest.newBuilder().setAction(action).setName(name));
    output.print(
        () -> List.of("trigger '" + name + "' " + result), () -> List.of(Map.of("name", name)));
  }

  static TriggerResponse ask(NodeOption node, TriggerRequest.Builder request) {
    try (NodeConnection connection = new NodeConnection(node.address())) {
      return connection.ask(stub -> {
        try {
          return stub.trigger(request.build());
        } catch (StatusRuntimeException e) {
          String reason = String.valueOf(e.getStatus().getDescription());
          throw switch (e.getStatus().getCode()) {
            case INVALID_ARGUMENT -> new UserFailure.Misuse(reason);
            case FAILED_PRECONDITION, RESOURCE_EXHAUSTED -> new UserFailure(reason, e);
            default -> e;
          };
        }
      });
    }
  }
}

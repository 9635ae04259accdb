package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Output;
import io.miso.grpc.node.v1.ResetVotersRequest;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code miso voters}: shows the voters, and resets them after the loss of their majority. */
@Command(name = "voters", description = "Show the voters that decide failovers, or reset them.")
public final class VotersCommand implements Callable<Integer> {
  @Mixin
  private NodeOption node = new NodeOption();

  @Option(
      names = "--reset",
      description =
          "Start a new group after a majority has lost its disks. Make sure that the lost voters are off, and that all other nodes are connected.")
  private boolean resets;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (resets) {
      reset();
    } else {
      show();
    }
    return 0;
  }

  private void show() {
    StatusResponse status = NodeConnection.status(node.address());
    if (!status.hasVoters()) {
      output.print(() -> List.of("this node runs without MISO_VOTERS"), List::of);
      return;
    }
    VoterLines voters = new VoterLines(status.getVoters());
    output.print(
        () -> Stream.concat(voters.table().lines("").stream(), voters.problems().stream())
            .toList(),
        () -> List.of(voters.members()));
  }

  private void reset() {
    try (NodeConnection connection = new NodeConnection(node.address())) {
      var unused =
          connection.ask(stub -> stub.resetVoters(ResetVotersRequest.getDefaultInstance()));
    }
    output.print(
        () -> List.of(
            "the voters are forming a new group; 'miso voters' shows when they have a leader"),
        () -> List.of(Map.of("reset", true)));
  }
}

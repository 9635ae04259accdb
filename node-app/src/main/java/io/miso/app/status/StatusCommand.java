package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Output;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code miso status}: shows a node's identity, peers, data and traffic. */
@Command(name = "status", description = "Show a node, its functions, its peers and other sites.")
public final class StatusCommand implements Callable<Integer> {
  @Mixin
  private NodeOption node = new NodeOption();

  @Mixin
  private Output output = new Output();

  @Option(names = "--actors", description = "Show the tree of the node's running actors instead.")
  private boolean actors;

  @Override
  public Integer call() {
    if (actors) {
      try (NodeConnection connection = new NodeConnection(node.address())) {
        ActorLines tree = ActorLines.of(connection);
        output.print(() -> tree.lines(""), () -> List.of(tree.json()));
      }
      return 0;
    }
    StatusResponse status = NodeConnection.status(node.address());
    output.print(
        () -> new StatusPage(status).lines(), () -> List.of(new StatusObject(status).all()));
    return 0;
  }

  /** {@code miso functions}: lists the functions that a node runs, keeps or holds. */
  @Command(
      name = "functions",
      description = "List the functions of a node, with their replication traffic.")
  public static final class Functions implements Callable<Integer> {
    @Mixin
    private NodeOption node = new NodeOption();

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
      StatusResponse status = NodeConnection.status(node.address());
      output.print(
          () -> new StatusPage(status).functions().lines(""),
          () -> List.copyOf(new StatusObject(status).functions()));
      return 0;
    }
  }
}

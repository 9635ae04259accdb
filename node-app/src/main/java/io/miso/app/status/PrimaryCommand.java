package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.primary.PrimaryCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso primary}: shows, sets, moves and removes the primaries of functions. */
@Command(
    name = "primary",
    description = {
      "Show the primaries of functions, or set, move or remove one.",
      "A primary executes all Redis commands of its function, so locks and queues are safe."
    })
public final class PrimaryCommand implements Callable<Integer> {
  private static final int MAX_SECONDS = 600;

  /** The node gets this much longer to report a timeout. */
  private static final int MARGIN_SECONDS = 30;

  @Mixin
  private NodeOption node = new NodeOption();

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FUNCTION",
      description = "Default: show all functions.")
  private String function = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The name of the node that becomes the primary.")
  private String primary = "";

  @Option(
      names = "--from",
      paramLabel = "NAME",
      description =
          "Move all functions of this node. With --force, take them over from a dead node.")
  private String from = "";

  @Option(
      names = "--to",
      paramLabel = "NAME",
      description = "The node that gets the functions of --from.")
  private String to = "";

  @Option(names = "--remove", description = "Let every node accept the function's writes again.")
  private boolean removes;

  @Option(
      names = "--force",
      description =
          "Proceed without unreachable nodes. This can lose writes; make sure that the present primary is down.")
  private boolean forces;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long the new primary may take to catch up, at most " + MAX_SECONDS
          + ". Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds = 60;

  @Option(
      names = "--check",
      description = "Fail until the next node may stop. Run it on a node that has just returned.")
  private boolean checks;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    boolean changes = removes || !primary.isEmpty();
    if (timeoutSeconds < 1 || timeoutSeconds > MAX_SECONDS) {
      throw new Misuse("--timeout must be from 1 to " + MAX_SECONDS + ", not " + timeoutSeconds);
    }
    if (checks && (removes || !(function + from + to).isEmpty())) {
      throw new Misuse("--check covers all functions, and changes none");
    }
    if (!from.isEmpty() || !to.isEmpty()) {
      moveAll();
      return 0;
    }
    if (removes && (function.isEmpty() || !primary.isEmpty())) {
      throw new Misuse("--remove needs a FUNCTION, and no NAME");
    }
    if (forces && !changes) {
      throw new Misuse("--force needs a FUNCTION, and a NAME or --remove; or --from and --to");
    }
    if (changes) {
      print(List.of(change(function, primary)));
    } else {
      show();
    }
    return 0;
  }

  private void show() {
    StatusResponse status = NodeConnection.status(node.address());
    Optional<String> obstacle = checks ? MaintenanceCheck.obstacle(status) : Optional.empty();
    if (obstacle.isPresent()) {
      throw new UserFailure(Printable.of("stop no other node yet, because " + obstacle.get()));
    }
    List<PrimaryStatus> primaries = status.getPrimariesList().stream()
        .filter(each -> function.isEmpty() || each.getFunction().equals(function))
        .toList();
    String none = function.isEmpty()
        ? "no function has a primary"
        : PrimaryLines.sentence(PrimaryStatus.newBuilder().setFunction(function).build());
    output.print(
        () ->
            primaries.isEmpty() ? List.of(none) : PrimaryLines.table(primaries).lines(""),
        () -> primaries.stream().map(PrimaryLines::members).toList());
  }

  private void print(List<PrimaryStatus> changed) {
    output.print(
        () -> changed.stream().map(PrimaryLines::sentence).toList(),
        () -> changed.stream().map(PrimaryLines::members).toList());
  }

  /** A function that cannot move does not keep the others from moving. */
  private void moveAll() {
    if (from.isEmpty() || to.isEmpty() || removes || !function.isEmpty()) {
      throw new Misuse("--from and --to need each other, and neither a FUNCTION nor --remove");
    }
    List<PrimaryStatus> owned = NodeConnection.status(node.address()).getPrimariesList().stream()
        .filter(each -> each.getNode().equals(from))
        .toList();
    if (owned.isEmpty()) {
      throw new UserFailure(
          "no function has the primary '" + from + "'; 'miso primary' lists the primaries");
    }
    List<PrimaryStatus> moved = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (PrimaryStatus each : owned) {
      try {
        moved.add(move(each));
      } catch (UserFailure e) {
        failures.add(Printable.of("function '" + each.getFunction() + "': " + e.getMessage()));
      }
    }
    print(moved);
    if (!failures.isEmpty()) {
      throw new UserFailure(String.join("; ", failures));
    }
  }

  private PrimaryStatus move(PrimaryStatus present) {
    if (forces && present.getAutomatic()) {
      throw new UserFailure(
          "it fails over automatically, so it is forced only by name. To accept the loss of acknowledged writes, run '"
              + PrimaryCommands.force(present.getFunction(), to) + "'");
    }
    return change(present.getFunction(), to);
  }

  private PrimaryStatus change(String changed, String successor) {
    SetPrimaryRequest request = SetPrimaryRequest.newBuilder()
        .setFunction(changed)
        .setNode(successor)
        .setForce(forces)
        .setTimeoutMs(timeoutSeconds * 1000)
        .build();
    try (NodeConnection connection = new NodeConnection(node.address())) {
      return connection.ask(
          stub -> stub.withDeadlineAfter(timeoutSeconds + MARGIN_SECONDS, TimeUnit.SECONDS)
              .setPrimary(request));
    }
  }
}

package io.miso.app.status;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.Output;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.Table;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.grpc.node.v1.PeerComparison;
import io.miso.grpc.node.v1.PeerComparison.Result;
import io.miso.grpc.node.v1.VerifyRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso verify}: compares a node's data with that of its peers. */
@Command(
    name = "verify",
    description = {
      "Compare a node's data with that of its peers and uplinks, and repair the differences.",
      "Exits with 1 if a peer differed or could not be compared, or if no peer shares the data.",
      "Functions with failover are not compared; 'miso primary' shows which nodes have their data."
    })
public final class VerifyCommand implements Callable<Integer> {
  private static final int MAX_SECONDS = 600;

  /** The node gets this much longer to report a timeout. */
  private static final int MARGIN_SECONDS = 30;

  @Mixin
  private NodeOption node = new NodeOption();

  @Parameters(arity = "0..1", paramLabel = "FUNCTION", description = "Default: all functions.")
  private String function = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait, at most " + MAX_SECONDS + ". Default: ${DEFAULT-VALUE}.")
  private int timeoutSeconds = 60;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (timeoutSeconds < 1 || timeoutSeconds > MAX_SECONDS) {
      throw new Misuse("--timeout must be from 1 to " + MAX_SECONDS + ", not " + timeoutSeconds);
    }
    List<PeerComparison> peers = compare();
    output.print(
        () -> lines(peers), () -> peers.stream().map(VerifyCommand::members).toList());
    List<Result> results = peers.stream()
        .map(PeerComparison::getResult)
        .filter(result -> result != Result.NOT_SHARED)
        .toList();
    if (results.isEmpty()) {
      throw new UserFailure("nothing was compared, because no peer shares "
          + (function.isEmpty() ? "a function" : "the function '" + function + "'")
          + " with this node");
    }
    if (results.contains(Result.REPAIRED)) {
      throw new UserFailure(
          "some peers differed; run the command again to confirm that they are equal."
              + " If a child site keeps differing, it has read-only data that its parent has lost (docs/recovery.md)");
    }
    if (!results.stream().allMatch(Result.EQUAL::equals)) {
      throw new UserFailure("some peers could not be compared; run the command again later");
    }
    return 0;
  }

  private List<PeerComparison> compare() {
    VerifyRequest request = VerifyRequest.newBuilder()
        .setFunction(function)
        .setTimeoutMs(timeoutSeconds * 1000)
        .build();
    try (NodeConnection connection = new NodeConnection(node.address())) {
      return connection
          .ask(stub -> stub.withDeadlineAfter(timeoutSeconds + MARGIN_SECONDS, TimeUnit.SECONDS)
              .verify(request))
          .getPeersList()
          .stream()
          .sorted(Comparator.comparing(peer -> peer.getNode().getName()))
          .toList();
    }
  }

  private static List<String> lines(List<PeerComparison> peers) {
    Table table = new Table("NAME", "ADDRESS", "RESULT");
    for (PeerComparison peer : peers) {
      String address = peer.getNode().getAddress();
      table.row(peer.getNode().getName(), address.isEmpty() ? "-" : address, describe(peer));
    }
    return table.isEmpty() ? List.of() : table.lines("");
  }

  private static String describe(PeerComparison peer) {
    String result = switch (peer.getResult()) {
      case EQUAL -> "equal";
      case REPAIRED -> "repaired";
      case NOT_SHARED -> "nothing to compare";
      case OFFLINE -> "not compared: offline";
      case SCANNING -> "not compared: a scan is still running";
      case FULL -> "not compared: a heap, a disk or a quota is full";
      case EARLIER_RELEASE -> "not compared: it runs an earlier release";
      case BUSY -> "not compared: pausing after the previous comparison";
      case TIMEOUT -> "not compared: timeout";
      case INCOMPLETE, RESULT_UNSPECIFIED, UNRECOGNIZED -> "only partly compared";
    };
    if (peer.getDiffering() > 0) {
      result += "; " + Plural.of(peer.getDiffering(), "CRDT") + " differed"
          + (peer.getExample().isEmpty() ? "" : ", such as " + peer.getExample());
    }
    return peer.getChanging() == 0
        ? result
        : result + "; skipped " + Plural.of(peer.getChanging(), "CRDT") + " with changes in flight";
  }

  private static Map<String, Object> members(PeerComparison peer) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("node", peer.getNode().getName());
    members.put("id", peer.getNode().getNodeId());
    members.put("address", peer.getNode().getAddress());
    members.put("result", peer.getResult().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    members.put("differing", peer.getDiffering());
    members.put("example", peer.getExample());
    members.put("changing", peer.getChanging());
    return members;
  }
}

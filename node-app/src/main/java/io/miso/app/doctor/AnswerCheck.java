package io.miso.app.doctor;

import io.miso.app.terminal.Launcher;
import io.miso.surroundings.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Turns the responses of nodes into findings. */
final class AnswerCheck {
  private static final Finding.Check NODE = new Finding.Check("node");
  private static final Finding.Check SEEDS = new Finding.Check("seeds");

  static final String WITH_FILES = "run doctor as the node's user, with its MISO_SECURITY_DIR";

  private AnswerCheck() {}

  /** Checks that a node responds at the address that functions use. */
  static Finding ofNode(Address address, NodeQuestion.Answer answer) {
    if (answer instanceof NodeQuestion.Answer.Told told) {
      return NODE.ok("'" + told.status().getNode().getName() + "' of cluster '"
          + told.status().getCluster() + "' responds at " + address);
    } else if (answer instanceof NodeQuestion.Answer.Unknown) {
      return NODE.fault(
          "the name '" + address.host() + "' does not resolve to an address",
          "correct --node or MISO_HOST_IP, or check DNS");
    } else if (answer instanceof NodeQuestion.Answer.Silent silent) {
      return NODE.fault(
          "nothing responds at " + address + " (" + silent.reason() + ")",
          "start a node with '" + Launcher.command()
              + " node', or select another node with --node or MISO_HOST_IP and MISO_HOST_PORT");
    }
    if (answer instanceof NodeQuestion.Answer.Denied denied) {
      return NODE.fault(
          "the node at " + address + " rejected the status request (" + denied.reason() + ")",
          "run doctor as the node's user, or set MISO_TOKEN_FILE to an operator token");
    }
    return NODE.fault(
        "the program at " + address + " does not respond like a MISO node (" + reason(answer) + ")",
        "check the port; the node logs it in its 'is ready' line");
  }

  /** Checks that the configured seeds are nodes of the same cluster. */
  static List<Finding> ofSeeds(String cluster, Map<Address, NodeQuestion.Answer> answers) {
    if (answers.isEmpty()) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    long there =
        answers.values().stream().filter(NodeQuestion.Answer::isReachable).count();
    answers.forEach((seed, answer) -> findings.add(ofSeed(cluster, seed, answer, there > 0)));
    return findings;
  }

  private static Finding ofSeed(
      String cluster, Address seed, NodeQuestion.Answer answer, boolean isAnotherThere) {
    if (answer instanceof NodeQuestion.Answer.Told told) {
      return ofCluster(cluster, seed, told.status().getCluster());
    }
    if (answer instanceof NodeQuestion.Answer.Peer peer) {
      return ofCluster(cluster, seed, peer.cluster().orElse(cluster));
    }
    if (answer instanceof NodeQuestion.Answer.Listening) {
      return SEEDS.warning(
          seed + " accepts connections, but its certificate and cluster were not checked",
          WITH_FILES);
    }
    String what = "cannot connect to " + seed + " (" + reason(answer) + ")";
    return isAnotherThere
        ? SEEDS.warning(what, "check that node or correct MISO_SEEDS; one reachable seed is enough")
        : SEEDS.fault(what, "check that node or correct MISO_SEEDS; one seed must be reachable");
  }

  private static Finding ofCluster(String cluster, Address seed, String its) {
    return its.equals(cluster)
        ? SEEDS.ok(seed + " responds")
        : SEEDS.fault(
            seed + " belongs to cluster '" + its + "', not '" + cluster
                + "', and rejects this node",
            "give both nodes the same MISO_CLUSTER_NAME, or correct MISO_SEEDS");
  }

  static String reason(NodeQuestion.Answer answer) {
    if (answer instanceof NodeQuestion.Answer.Unknown) {
      return "its name does not resolve";
    } else if (answer instanceof NodeQuestion.Answer.Silent silent) {
      return silent.reason();
    } else if (answer instanceof NodeQuestion.Answer.Denied) {
      return "it has certificates, and this node has none";
    } else if (answer instanceof NodeQuestion.Answer.Other other) {
      return other.reason();
    }
    throw new IllegalArgumentException("not a failure: " + answer);
  }
}

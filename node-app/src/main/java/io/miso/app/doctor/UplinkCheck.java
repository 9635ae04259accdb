package io.miso.app.doctor;

import io.miso.app.doctor.NodeQuestion.Answer;
import io.miso.surroundings.Address;
import java.util.List;
import java.util.Map;

/**
 * Checks that the addresses in {@code MISO_UPLINKS} are nodes of another site in the same cluster.
 *
 * @param site the name of the examined node's site
 */
record UplinkCheck(String cluster, String site) {
  private static final Finding.Check CHECK = new Finding.Check("uplinks");

  List<Finding> of(Map<Address, Answer> answers) {
    boolean isAnyReachable = answers.values().stream().anyMatch(Answer::isReachable);
    return answers.entrySet().stream()
        .map(each -> of(each.getKey(), each.getValue(), isAnyReachable))
        .toList();
  }

  private Finding of(Address uplink, Answer answer, boolean isAnyReachable) {
    if (answer instanceof Answer.Told told) {
      String otherCluster = told.status().getCluster();
      return otherCluster.equals(cluster) && told.status().getSite().getName().equals(site)
          ? CHECK.fault(
              uplink + " is in this node's own site '" + site + "'",
              "list nodes of the parent site in MISO_UPLINKS, and those of this site in MISO_SEEDS")
          : ofCluster(uplink, otherCluster);
    }
    if (answer instanceof Answer.Peer peer) {
      return ofCluster(uplink, peer.cluster().orElse(cluster));
    }
    if (answer instanceof Answer.Listening) {
      return CHECK.warning(
          uplink + " accepts connections, but its certificate and cluster were not checked",
          AnswerCheck.WITH_FILES);
    }
    String what = "cannot connect to " + uplink + " (" + AnswerCheck.reason(answer) + ")";
    String advice = "check that node and the firewalls on the way, or correct MISO_UPLINKS; ";
    return isAnyReachable
        ? CHECK.warning(what, advice + "one reachable address is enough")
        : CHECK.fault(what, advice + "one address must be reachable");
  }

  private Finding ofCluster(Address uplink, String otherCluster) {
    return otherCluster.equals(cluster)
        ? CHECK.ok(uplink + " responds")
        : CHECK.fault(
            uplink + " belongs to cluster '" + otherCluster + "', not '" + cluster
                + "', and rejects this node",
            "give all sites the same MISO_CLUSTER_NAME, or correct MISO_UPLINKS");
  }
}

package io.miso.app.doctor;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.UnsafeUse;
import java.util.List;
import java.util.stream.Stream;

/** Checks that each primary serves, and that no other function needs one. */
final class PrimaryCheck {
  private static final Finding.Check CHECK = new Finding.Check("primary");

  private PrimaryCheck() {}

  static List<Finding> of(StatusResponse status) {
    return Stream.concat(
            status.getPrimariesList().stream().map(PrimaryCheck::of),
            status.getRedis().getUnsafeUsesList().stream().map(PrimaryCheck::of))
        .toList();
  }

  private static Finding of(PrimaryStatus primary) {
    String function = "function '" + primary.getFunction() + "'";
    return primary.getFault().isEmpty()
        ? CHECK.ok(function + " is served by '" + primary.getNode() + "'")
        : CHECK.fault(
            function + " is unavailable, because " + primary.getFault(),
            "start or reconnect the primary, or take over with 'miso primary --force' (docs/primary.md)");
  }

  private static Finding of(UnsafeUse use) {
    return CHECK.warning(
        "clients of this node and of '" + use.getPeer() + "' use key '" + use.getKey()
            + "' of function '" + use.getFunction() + "' as a " + use.getPattern()
            + ", which is not safe without a primary",
        "run " + use.getRemedy());
  }
}

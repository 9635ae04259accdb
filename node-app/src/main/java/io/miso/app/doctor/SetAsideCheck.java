package io.miso.app.doctor;

import io.miso.app.status.SetAsideLines;
import io.miso.grpc.node.v1.SetAsideStatus;
import java.util.ArrayList;
import java.util.List;

/** Checks that a recovery has left no values for the operator to decide on. */
final class SetAsideCheck {
  private static final Finding.Check CHECK = new Finding.Check("recovery");

  private SetAsideCheck() {}

  static List<Finding> of(SetAsideStatus status) {
    SetAsideLines text = new SetAsideLines(status);
    List<Finding> findings = new ArrayList<>();
    if (status.getValues() > 0) {
      findings.add(CHECK.warning("the node has set aside " + text.values(), SetAsideLines.REMEDY));
    }
    if (status.getKept() > 0) {
      findings.add(CHECK.warning(
          "the node has kept " + text.kept() + ", such as "
              + String.join("; ", status.getKeptExamplesList()),
          SetAsideLines.KEPT_REMEDY));
    }
    return findings;
  }
}

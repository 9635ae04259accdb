package io.miso.app.doctor;

import io.miso.node.security.NodeTls;
import io.miso.node.security.SecurityFiles;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings.Security;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import java.nio.file.AccessDeniedException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether a node could load {@code MISO_SECURITY_DIR}.
 *
 * @param tls empty if the directory is not set or cannot be loaded
 */
record SecurityFilesCheck(List<Finding> findings, Optional<NodeTls> tls) {
  static final SecurityFilesCheck NONE = new SecurityFilesCheck(List.of(), Optional.empty());

  private static final Finding.Check CHECK = new Finding.Check("security");

  static SecurityFilesCheck of(Security security, Clock clock) {
    if (!security.isOn()) {
      return NONE;
    }
    try {
      SecurityFiles files =
          new SecurityFiles(security.directory(), !security.isOpenTo(OpenTo.FUNCTIONS), clock);
      Finding finding = files.ends().isBefore(clock.instant())
          ? CHECK.fault(
              "a certificate in " + security.directory() + " expired at " + files.ends(),
              "replace it; no restart is needed")
          : CHECK.ok("the files in " + security.directory() + " are valid");
      return new SecurityFilesCheck(List.of(finding), Optional.of(new NodeTls(files, clock)));
    } catch (InvalidSettingsException e) {
      Finding finding = e.getCause() instanceof AccessDeniedException
          ? CHECK.warning(
              "this user cannot read the files in " + security.directory(),
              "run doctor as the node's user")
          : CHECK.fault("a node cannot load its security files", String.valueOf(e.getMessage()));
      return new SecurityFilesCheck(List.of(finding), Optional.empty());
    }
  }
}

package io.miso.app.doctor;

import io.miso.app.connection.UsualDirectory;
import io.miso.app.terminal.Launcher;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether a node would start with these environment variables.
 *
 * @param settings empty if it would not
 */
record VariableCheck(List<Finding> findings, Optional<NodeSettings> settings) {
  private static final Finding.Check CHECK = new Finding.Check("variables");

  static VariableCheck of(Map<String, String> variables) {
    List<Finding> findings = new ArrayList<>();
    Optional<NodeSettings> settings = Optional.empty();
    try {
      NodeEnvironment environment = NodeEnvironment.of(variables);
      for (String name : environment.unknown()) {
        findings.add(CHECK.warning(
            name + " is not a MISO variable and is ignored",
            "'" + Launcher.command() + " help node' lists the valid ones"));
      }
      settings = Optional.of(NodeSettings.from(
          environment.overrides().withFallback(SettingsFiles.load()),
          name -> UsualDirectory.of(name, variables)));
    } catch (InvalidSettingsException e) {
      findings.add(CHECK.fault(
          "a node would not start with these settings", String.valueOf(e.getMessage())));
    }
    if (findings.isEmpty()) {
      findings.add(CHECK.ok("the MISO variables are valid"));
    }
    return new VariableCheck(List.copyOf(findings), settings);
  }
}

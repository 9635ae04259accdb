package io.miso.app.doctor;

import com.typesafe.config.Config;
import io.miso.app.connection.UsualDirectory;
import io.miso.app.terminal.Launcher;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.SettingsFiles;
import io.miso.node.settings.SettingsReview;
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
      Config configuration = environment.overrides().withFallback(SettingsFiles.load());
      for (String warning : SettingsReview.warnings(environment, configuration)) {
        findings.add(CHECK.warning(
            warning,
            "'" + Launcher.command()
                + " help node' lists the variables, and docs/configuration.md the settings"));
      }
      settings =
          Optional.of(NodeSettings.from(configuration, name -> UsualDirectory.of(name, variables)));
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

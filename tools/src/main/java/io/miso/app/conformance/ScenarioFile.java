package io.miso.app.conformance;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import io.miso.app.conformance.Scenario.Step;
import io.miso.app.terminal.UserFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads scenarios. {@code conformance/README.md} describes their format. */
record ScenarioFile(Path path, List<String> lines) {
  static final String ENDING = ".conf";

  /**
   * Reads all files of a directory, in name order.
   *
   * @throws UserFailure if there is none, or one is malformed; the message names the file and line
   */
  static List<Scenario> readAll(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      List<Scenario> scenarios = new ArrayList<>();
      for (Path file :
          files.filter(path -> path.toString().endsWith(ENDING)).sorted().toList()) {
        scenarios.addAll(new ScenarioFile(file, Files.readAllLines(file)).scenarios());
      }
      if (scenarios.isEmpty()) {
        throw new UserFailure("there are no scenarios in " + directory);
      }
      return scenarios;
    } catch (IOException e) {
      throw new UserFailure("cannot read the scenarios in " + directory + ": " + e.getMessage(), e);
    }
  }

  private List<Scenario> scenarios() {
    try {
      ConfigObject root = ConfigFactory.parseFile(
              path.toFile(), ConfigParseOptions.defaults().setAllowMissing(false))
          .root();
      List<Scenario> scenarios = new ArrayList<>();
      for (ConfigValue scenario : list(member(root, "scenarios"))) {
        scenarios.add(scenario(object(scenario)));
      }
      return scenarios;
    } catch (ConfigException e) {
      throw UserFailure.from(e);
    }
  }

  private Scenario scenario(ConfigObject scenario) {
    StepReader reader = new StepReader(this);
    List<Step> steps = reader.steps(list(member(scenario, "steps")));
    Set<String> needs = new TreeSet<>(reader.needs());
    if (scenario.containsKey("needs")) {
      list(member(scenario, "needs")).forEach(need -> needs.add(String.valueOf(need.unwrapped())));
    }
    Set<Instance> instances = EnumSet.copyOf(reader.instances());
    String title = String.valueOf(member(scenario, "title").unwrapped());
    return new Scenario(where(scenario), title, needs, instances, steps);
  }

  String where(ConfigValue value) {
    return path.getFileName() + ":" + value.origin().lineNumber();
  }

  /** The line that a value begins on. */
  String text(ConfigValue value) {
    return lines.get(value.origin().lineNumber() - 1).strip();
  }

  UserFailure wrong(ConfigValue value, String message) {
    return new UserFailure(where(value) + ": " + message);
  }

  ConfigObject object(ConfigValue value) {
    if (value instanceof ConfigObject object) {
      return object;
    }
    throw wrong(value, "expected an object");
  }

  ConfigList list(ConfigValue value) {
    if (value instanceof ConfigList list) {
      return list;
    }
    throw wrong(value, "expected a list");
  }

  private ConfigValue member(ConfigObject object, String name) {
    ConfigValue value = object.get(name);
    if (value == null) {
      throw wrong(object, "'" + name + "' is missing");
    }
    return value;
  }
}

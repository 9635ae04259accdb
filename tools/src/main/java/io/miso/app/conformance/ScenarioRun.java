package io.miso.app.conformance;

import io.miso.app.conformance.Driver.Answer;
import io.miso.app.conformance.Driver.DriverFault;
import io.miso.app.conformance.Report.Outcome;
import io.miso.app.conformance.Scenario.Ask;
import io.miso.app.conformance.Scenario.Incident;
import io.miso.app.conformance.Scenario.Step;
import io.miso.app.terminal.UserFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Runs one scenario on the test bed, with its own object. */
final class ScenarioRun {
  /** The step that checks a watch's notifications instead of sending a command to the driver. */
  static final String TOLD = "told";

  /** Like {@code to}, but the driver gets the node's name instead of its id. */
  static final String TO_NAME = "toName";

  /** The label under which a step's answer is kept, for the {@code after} of a later scan, or for a {@code requireUnchanged}. */
  static final String REMEMBER = "remember";

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int SYNC_TIMEOUT_MS = 2_000;

  private final Scenario scenario;
  private final TestBed bed;
  private final Map<String, Object> nodeIds = new HashMap<>();
  private final Map<Object, Object> remembered = new HashMap<>();

  /** The last mismatch of an answer that is polled until it matches. */
  private String lastDifference = "";

  ScenarioRun(Scenario scenario, TestBed bed) {
    this.scenario = scenario;
    this.bed = bed;
  }

  Outcome run() {
    try {
      bed.prepare(Instance.PAIR);
      Set<String> missing = new TreeSet<>(scenario.needs());
      missing.removeAll(bed.greeting(Instance.LEFT).supports());
      if (!missing.isEmpty()) {
        return new Outcome.Skipped(missing);
      }
      bed.prepare(scenario.instances());
      if (scenario.instances().containsAll(Instance.PAIR)) {
        acquaint();
        awaitCatchUp();
      }
      scenario.steps().forEach(this::perform);
      return new Outcome.Passed();
    } catch (Difference | DriverFault e) {
      bed.requireOpen();
      bed.discard(scenario.instances());
      return new Outcome.Failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Waits until each node knows that the other runs the function. Before that, a sync has no peer
   * to wait for.
   */
  private void acquaint() {
    boolean acquainted = bed.await(
        PATIENCE, () -> Instance.PAIR.stream().filter(this::reachesTheOther).count() == 2);
    if (!acquainted) {
      throw new UserFailure("the nodes did not learn that both run '" + Instance.LEFT.function()
          + "'. A driver must register its instance before it writes its first line");
    }
  }

  /**
   * Waits until the nodes have caught up with each other after a start. Until then, writes also replicate without a sync: a node fetches even the names
   * that it has, and its peer flushes unsent changes to finish the catch-up.
   */
  private void awaitCatchUp() {
    if (!bed.await(
        PATIENCE,
        () -> Instance.PAIR.stream().map(this::control).noneMatch(NodeControl::isCatchingUp))) {
      throw new UserFailure("the nodes did not catch up with each other");
    }
  }

  private NodeControl control(Instance instance) {
    return new NodeControl(bed.node(instance.host()), instance);
  }

  /**
   * Runs a sync without an expectation, which succeeds once the other node of the pair has
   * everything.
   */
  private void sync(Ask ask, Instance instance) {
    if (!bed.await(PATIENCE, () -> reachesTheOther(instance))) {
      throw new Difference(ask, instance, other(instance) + " did not acknowledge the sync");
    }
  }

  private boolean reachesTheOther(Instance instance) {
    return bed.driver(instance).ask(command(Map.of("do", "sync"))).value() instanceof Map<?, ?> sync
        && names(sync).get("acknowledged") instanceof List<?> others
        && others.contains(other(instance));
  }

  private void perform(Step step) {
    if (step instanceof Incident incident) {
      perform(incident);
    } else if (step instanceof Ask ask) {
      ask.instances().forEach(instance -> perform(ask, instance));
    } else {
      throw new IllegalArgumentException("unknown step: " + step);
    }
  }

  private void perform(Incident incident) {
    Instance of = incident.of();
    switch (incident.kind()) {
      case CUT -> bed.relay(of).cut();
      case SILENCE -> bed.relay(of).silence();
      case KILL -> bed.kill(of.host());
      case STOP -> bed.stop(of.host());
      case START -> bed.prepare(List.of(of.host()));
      case PROMOTE -> control(of).promote();
      default -> throw new IllegalArgumentException("unknown incident: " + incident.kind());
    }
  }

  private void perform(Ask ask, Instance instance) {
    Map<String, Object> command = command(ask.command());
    Expectation expectation = ask.expectation();
    if (expectation.kind() == Expectation.Kind.DONE && "sync".equals(command.get("do"))) {
      sync(ask, instance);
      return;
    }
    if (expectation.kind() == Expectation.Kind.BECOMES) {
      await(ask, instance, command);
      return;
    }
    Answer answer = PublishedMap.TYPE.equals(command.get("type"))
        ? PublishedMap.ask(bed.node(instance.host()), instance.function(), command)
        : answer(ask, instance, command);
    expectation.difference(plain(answer)).ifPresent(difference -> {
      throw new Difference(ask, instance, difference);
    });
    if (ask.command().get(REMEMBER) instanceof String label) {
      remembered.put(label, String.valueOf(answer.value()));
    }
  }

  private Answer answer(Ask ask, Instance instance, Map<String, Object> command) {
    Driver driver = bed.driver(instance);
    if (ask.breaks() > 0) {
      bed.relay(instance).breakSoon(ask.breaks());
    }
    driver.tell(command);
    ask.meanwhile().forEach(this::perform);
    Answer answer = driver.answer();
    if (ask.breaks() > 0) {
      requireBroken(ask, bed.relay(instance).breaksMade());
    }
    return answer;
  }

  private void await(Ask ask, Instance instance, Map<String, Object> command) {
    boolean met = bed.await(PATIENCE, () -> {
      Answer answer = plain(answer(bed.driver(instance), command));
      lastDifference = ask.expectation().difference(answer).orElse("");
      return lastDifference.isEmpty();
    });
    if (!met) {
      throw new Difference(
          ask, instance, lastDifference + " after " + PATIENCE.toSeconds() + " s of polling");
    }
  }

  private static Answer answer(Driver driver, Map<String, Object> command) {
    return TOLD.equals(command.get("do")) && command.get("watch") instanceof Number watch
        ? new Answer(driver.told(watch.longValue()), null)
        : driver.ask(command);
  }

  /**
   * Returns the command for the driver. A scenario has its own object unless a step names another;
   * the empty name is the default object.
   */
  private Map<String, Object> command(Map<String, Object> written) {
    Map<String, Object> command = new TreeMap<>(written);
    command.putIfAbsent("object", scenario.where());
    if ("sync".equals(command.get("do"))) {
      command.put("timeoutMs", SYNC_TIMEOUT_MS);
    }
    command.computeIfPresent("to", (key, name) -> nodeIds.getOrDefault(name, name));
    if (command.remove(TO_NAME) instanceof String node) {
      command.put("to", node);
    }
    command.remove(REMEMBER);
    if (command.get("operations") instanceof List<?> operations) {
      command.put("operations", operations.stream().map(this::withVersion).toList());
    }
    if ("scan".equals(command.get("do")) && command.get("value") instanceof Map<?, ?> range) {
      Map<Object, Object> resolved = new HashMap<>(range);
      resolved.computeIfPresent("after", (key, label) -> remembered.getOrDefault(label, label));
      command.put("value", resolved);
    }
    return command;
  }

  /** Replaces the label in a {@code requireUnchanged} by the version that was remembered. */
  private Map<?, ?> withVersion(Object operation) {
    Map<Object, Object> resolved = new HashMap<>((Map<?, ?>) operation);
    if ("requireUnchanged".equals(resolved.get("do"))) {
      resolved.computeIfPresent("value", (key, label) -> remembered.getOrDefault(label, label));
    }
    return resolved;
  }

  private static String other(Instance instance) {
    return (instance.host() == Instance.LEFT ? Instance.RIGHT : Instance.LEFT).label();
  }

  /** Replaces nodes with their names, because a scenario cannot know their ids. */
  private Answer plain(Answer answer) {
    return answer.value() instanceof Map<?, ?> members && members.containsKey("acknowledged")
        ? new Answer(names(members), null)
        : answer;
  }

  private Map<String, Object> names(Map<?, ?> sync) {
    Map<String, Object> names = new TreeMap<>();
    sync.forEach((what, told) -> {
      if (!(told instanceof List<?> nodes)) {
        names.put((String) what, told);
        return;
      }
      List<Object> labels = new ArrayList<>();
      for (Object node : nodes) {
        Map<?, ?> label = (Map<?, ?>) node;
        labels.add(label.get("name"));
        nodeIds.put((String) label.get("name"), label.get("nodeId"));
      }
      names.put((String) what, labels);
    });
    return names;
  }

  private static void requireBroken(Ask ask, int made) {
    if (made < ask.breaks()) {
      throw new Difference(ask.where() + "  " + ask.text() + "\n  the connection was broken only "
          + made + " times, because there were too few responses");
    }
  }

  /** Thrown if a result differs from the scenario. */
  private static final class Difference extends RuntimeException {
    private static final long serialVersionUID = 1;

    Difference(String message) {
      super(message);
    }

    Difference(Ask ask, Instance instance, String difference) {
      super(ask.where() + "  " + ask.text() + "\n  " + instance.label() + ": " + difference);
    }
  }
}

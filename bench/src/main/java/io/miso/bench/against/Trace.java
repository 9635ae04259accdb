package io.miso.bench.against;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.Method;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector.Argument;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.MethodEntryEvent;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.MethodEntryRequest;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.report.Plot;
import io.miso.bench.report.Report;
import io.miso.bench.session.SessionClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What one addition passes, in three processes: a function, its node, and another node. A debugger is told of each method that begins; what begins anyway,
 * heartbeats for one, is left out by its methods, and so is what was generated. Nodes compare their copies by a timer, which is no part of the way: it does not run out.
 *
 * <p>Two additions are followed: the first finds the counter idle, so that both nodes start an actor for it, and the second comes after some more, a second apart.
 */
public final class Trace {
  /** Longer than the pause between any two things that a node does by itself, but for some that have nothing to do with an addition. */
  private static final Duration IDLE = Duration.ofSeconds(25);

  /** By then the other node has the addition. */
  private static final Duration UNDER_WAY = Duration.ofSeconds(3);

  /** Between two additions to a counter that is in use. */
  private static final Duration IN_USE = Duration.ofSeconds(1);

  /** 60 % of the 141 at 956c4a3, where every counter has an actor. */
  private static final int MOST = 84;

  private final Set<String> methods = ConcurrentHashMap.newKeySet();

  private Trace() {}

  /** Takes the root of a checkout that is built. */
  public static void main(String[] args) {
    Report.of(report -> new Trace().run(report, new Build(Path.of(args[0]), Duration.ZERO, null)));
  }

  private void run(Report report, Build build)
      throws IOException, InterruptedException, IllegalConnectorArgumentsException {
    List<Integer> ports = List.of(Build.freePort(), Build.freePort(), Build.freePort());
    List<MeasuredProcess> nodes = build.pair(debugged(ports.get(0)), debugged(ports.get(1)));
    try (MeasuredProcess here = nodes.get(0);
        MeasuredProcess there = nodes.get(1);
        MeasuredProcess function = build.function(here, debugged(ports.get(2)));
        MeasuredProcess other = build.function(there, Map.of())) {
      // Classes are loaded, sessions open, and both nodes have the counter.
      for (int i = 0; i < 3; i++) {
        function.ask(SessionClient.BLOCKING + 1);
        Thread.sleep(UNDER_WAY.toMillis());
        other.ask(SessionClient.VALUE);
      }
      for (int port : ports) {
        follow(port);
      }
      Thread.sleep(IDLE.toMillis());
      Set<String> anyway = Set.copyOf(methods);
      Map<String, Set<String>> woken = addition(function, anyway);
      for (int i = 0; i < 5; i++) {
        function.ask(SessionClient.BLOCKING + 1);
        Thread.sleep(IN_USE.toMillis());
      }
      Map<String, Set<String>> inUse = addition(function, anyway);
      inUse.forEach(
          (type, entered) -> System.out.println(type + ": " + String.join(", ", entered)));
      report.setting("classes for a counter in use", inUse.keySet());
      report.setting("classes for an idle counter", woken.keySet());
      report.atMost("classes for a counter in use", Series.of(inUse.size()), MOST);
      report
          .table("the counter is", "classes")
          .row("in use", inUse.size())
          .row("idle, so that both nodes start an actor", woken.size());
      report
          .plot("classes", new Plot("Classes that an addition passes", "the counter is"))
          .add("classes", "in use", inUse.size())
          .add("classes", "idle", woken.size());
    }
  }

  /** The classes that one addition passes, each with its methods. */
  private Map<String, Set<String>> addition(MeasuredProcess function, Set<String> anyway)
      throws IOException, InterruptedException {
    methods.clear();
    function.ask(SessionClient.BLOCKING + 1);
    Thread.sleep(UNDER_WAY.toMillis());
    Map<String, Set<String>> classes = new TreeMap<>();
    methods.stream()
        .filter(method -> !anyway.contains(method))
        .filter(
            method -> !method.startsWith("io.miso.grpc.") && !method.startsWith("io.miso.bench."))
        .map(method -> method.split(" ", 2))
        .forEach(method -> classes
            .computeIfAbsent(method[0], type -> new TreeSet<>())
            .add(method[1].replaceAll("^.*[.](.*)\\(.*$", "$1")));
    return classes;
  }

  private static Map<String, String> debugged(int port) {
    return Map.of(
        "JAVA_TOOL_OPTIONS",
        "-Dmiso.replication.repair-interval=1h"
            + " -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:"
            + port);
  }

  /** Notes the methods of ours that begin in a process from now on. */
  private void follow(int port) throws IOException, IllegalConnectorArgumentsException {
    AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
        .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
        .findFirst()
        .orElseThrow();
    Map<String, Argument> arguments = connector.defaultArguments();
    Objects.requireNonNull(arguments.get("hostname")).setValue("127.0.0.1");
    Objects.requireNonNull(arguments.get("port")).setValue(Integer.toString(port));
    VirtualMachine process = connector.attach(arguments);
    MethodEntryRequest entries = process.eventRequestManager().createMethodEntryRequest();
    entries.addClassFilter("io.miso.*");
    entries.setSuspendPolicy(EventRequest.SUSPEND_NONE);
    entries.enable();
    Thread listener = new Thread(() -> listen(process), "methods of " + port);
    listener.setDaemon(true);
    listener.start();
  }

  private void listen(VirtualMachine process) {
    try {
      while (true) {
        EventSet events = process.eventQueue().remove();
        for (Event event : events) {
          if (event instanceof MethodEntryEvent entry) {
            Method method = entry.method();
            // Of what is nested, the class that it stands in.
            String type = method.declaringType().name().split("[$/]", 2)[0];
            methods.add(type + " " + method.declaringType().name() + "." + method.name()
                + method.signature());
          }
        }
      }
    } catch (VMDisconnectedException e) {
      // The process ended.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

package io.miso.node;

import io.miso.node.actor.EventLoops;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.actor.NodeSystem;
import io.miso.node.storage.Storage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the reasons why a started node cannot serve (docs/monitoring.md). Thread-safe. */
final class HealthMonitor {
  private static final String RESTART = "Restart the node if it does not recover.";
  private static final int LOGGED_FRAMES = 40;

  private final Lives lives;
  private final List<StallDetector> executors = new ArrayList<>();

  /** A restart would not cure a slow disk, and would interrupt a repair. */
  private final Optional<StallDetector> disk;

  HealthMonitor(NodeSystem system, Lives lives) {
    this.lives = lives;
    EventLoops loops = EventLoops.of(system.system());
    for (int i = 0; i < lives.settings().engine().eventLoops(); i++) {
      int index = i;
      executors.add(new StallDetector(
          "event loop " + index,
          probe -> loops.sockets(index).tryExecute(probe),
          () -> RESTART + loops.holder(index).map(HealthMonitor::stackTrace).orElse("")));
    }
    executors.add(new StallDetector(
        "the dispatcher",
        system.streams().executionContext(),
        () -> RESTART + " A thread dump (kill -QUIT) shows what blocks its threads."));
    this.disk = lives
        .node()
        .storage()
        .map(storage -> new StallDetector(
            "storage",
            storage::runBetweenCommits,
            () -> "The disk does not respond, or a repair is running. Check the kernel's log."));
  }

  /** Repeats a check on a thread of its own, which no stall affects, until the node's actors stop. */
  void repeat(Runnable check) {
    PollingThread.start("miso-health", StallDetector.CHECK_INTERVAL, lives.over(), check);
  }

  synchronized void check() {
    executors.forEach(StallDetector::check);
    disk.ifPresent(StallDetector::check);
  }

  Optional<String> livenessFailure() {
    return executors.stream().flatMap(each -> each.stall().stream()).findFirst();
  }

  Optional<String> readinessFailure() {
    return livenessFailure()
        .or(() -> disk.flatMap(StallDetector::stall))
        .or(() -> storageFailure(lives.node()));
  }

  static Optional<String> storageFailure(NodeAssembly node) {
    if (node.durability().isIncomplete() && !canAskAnyHolder(node)) {
      return Optional.of(
          "the node has lost data, and no peer that has the data is connected; run 'miso doctor'");
    }
    return node.storage()
        .flatMap(Storage::fault)
        .map(fault -> "the node cannot write to its disk; see its log");
  }

  private static boolean canAskAnyHolder(NodeAssembly node) {
    return node.directory().view().rows().values().stream()
        .flatMap(row -> row.getFunctionsList().stream())
        .anyMatch(entry -> node.replication().canAskHolder(entry.getFunction()));
  }

  private static String stackTrace(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .limit(LOGGED_FRAMES)
        .map(frame -> "\n\tat " + frame)
        .collect(Collectors.joining("", " The thread " + thread.getName() + " occupies it:", ""));
  }
}

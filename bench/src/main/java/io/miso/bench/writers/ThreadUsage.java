package io.miso.bench.writers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The CPU time and the context switches of the threads of some processes, from proc(5). */
public record ThreadUsage(Map<Path, Task> tasks) {
  /** One thread. Its name lacks its number within a pool. */
  public record Task(String name, long nanos, long switches) {}

  public static ThreadUsage of(List<Long> pids) throws IOException {
    Map<Path, Task> tasks = new HashMap<>();
    for (long pid : pids) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
        for (Path thread : threads.toList()) {
          read(thread).ifPresent(task -> tasks.put(thread, task));
        }
      }
    }
    return new ThreadUsage(tasks);
  }

  /** Returns empty if the thread has ended. */
  private static Optional<Task> read(Path thread) throws IOException {
    try {
      String name = Files.readString(thread.resolve("comm")).strip().replaceAll("[-#0-9]+$", "");
      String[] fields = Files.readString(thread.resolve("schedstat")).strip().split(" ", -1);
      return Optional.of(new Task(name, Long.parseLong(fields[0]), Long.parseLong(fields[2])));
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Leaves out the threads that have ended since the start. */
  ThreadUsage since(ThreadUsage start) {
    Map<Path, Task> used = new HashMap<>();
    tasks.forEach((thread, now) -> {
      Task then = start.tasks.getOrDefault(thread, new Task(now.name(), 0, 0));
      used.put(
          thread,
          new Task(now.name(), now.nanos() - then.nanos(), now.switches() - then.switches()));
    });
    return new ThreadUsage(used);
  }

  Stream<String> names() {
    return tasks.values().stream().map(Task::name);
  }

  public double micros(Predicate<String> name) {
    return tasks.values().stream()
            .filter(task -> name.test(task.name()))
            .mapToLong(Task::nanos)
            .sum()
        / 1e3;
  }

  long switches() {
    return tasks.values().stream().mapToLong(Task::switches).sum();
  }
}

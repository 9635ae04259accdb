package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection that appends unique jobs to a list, in pipelines and transactions. It uses database 1, so a session that loses its state shows. */
final class Producer {
  private final String name;
  private final SimulatedSocket socket;
  private final Deque<Consumer<String>> awaited = new ArrayDeque<>();
  private final List<String> sent = new ArrayList<>();
  private final Map<String, Integer> acknowledged = new LinkedHashMap<>();
  private final List<String> refused = new ArrayList<>();
  private @Nullable String inTransaction;

  Producer(String name, SimulatedSocket socket) {
    this.name = name;
    this.socket = socket;
    send("SELECT 1", Producer::expectStatus);
  }

  /** Sends commands without waiting for earlier replies. A transaction stays open until the next step. */
  void step(Random random) {
    endTransaction();
    String job = name + "-" + sent.size();
    sent.add(job);
    if (random.nextInt(3) == 0) {
      inTransaction = job;
      send("MULTI", Producer::expectStatus);
      send("RPUSH queue " + job, Producer::expectStatus);
    } else {
      send("RPUSH queue " + job, reply -> record(job, reply));
    }
  }

  /** Sends a command whose reply has one line, and ignores that. */
  void sendUnchecked(String command) {
    if (inTransaction == null) {
      send(command, reply -> {});
    }
  }

  void endTransaction() {
    String job = inTransaction;
    if (job != null) {
      inTransaction = null;
      send("EXEC", reply -> record(job, reply));
    }
  }

  private void send(String command, Consumer<String> replied) {
    awaited.add(replied);
    socket.send(command);
  }

  /** Handles the replies that have arrived. Returns true if no further one is due. */
  boolean receive() {
    socket.takeReplies().forEach(reply -> awaited.remove().accept(reply));
    return awaited.isEmpty() || isClosed();
  }

  private static void expectStatus(String reply) {
    assertThat(reply).matches("\\+OK|\\+QUEUED|-(LOADING|MISCONF) .*");
  }

  private void record(String job, String reply) {
    if (reply.startsWith(":")) {
      acknowledged.put(job, Integer.parseInt(reply.substring(1)));
    } else if (!reply.endsWith("is unknown")) {
      assertThat(reply).matches("-(LOADING|MISCONF|EXECABORT) .*");
      refused.add(job);
    }
  }

  boolean isClosed() {
    return socket.isClosed();
  }

  /** Returns the number of jobs that were refused or have no result. */
  int unacknowledged() {
    return sent.size() - acknowledged.size();
  }

  /** Compares the replies with the final list. */
  void check(List<String> queue) {
    acknowledged.forEach((job, length) ->
        assertThat(queue.indexOf(job) + 1).as("position of %s", job).isEqualTo(length));
    assertThat(refused).as("refused jobs").noneMatch(queue::contains);
    assertThat(queue.stream().filter(sent::contains).map(sent::indexOf).toList())
        .as("jobs of %s", name)
        .isSorted()
        .doesNotHaveDuplicates();
  }
}

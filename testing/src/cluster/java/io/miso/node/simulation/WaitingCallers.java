package io.miso.node.simulation;

import io.miso.node.operation.NodeOperations;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;

/**
 * Lets time pass while a function waits for its node. A test calls function code that blocks, and nobody is left to move the clock. Time
 * stands still as long as the caller has other things to do: what a test does between a call and waiting for its answer happens in that
 * moment.
 */
final class WaitingCallers {

  /** As long as the SDK waits for an embedded node. */
  static final Duration PATIENCE = Duration.ofSeconds(10);

  /** No caller waits for these, and a client may be closed after its cluster. */
  private static final Set<String> UNTRACKED = Set.of("renew", "instanceGone");

  private final SimulatedCluster cluster;
  private final List<Call> open = new CopyOnWriteArrayList<>();
  private boolean started;
  private boolean closed;

  private record Call(String what, Thread caller, CompletableFuture<?> answer, long lateMs) {

    boolean isWaitedFor() {
      return !answer.isDone()
          && switch (caller.getState()) {
            case WAITING, TIMED_WAITING, TERMINATED -> true;
            case NEW, RUNNABLE, BLOCKED -> false;
          };
    }
  }

  WaitingCallers(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** The operations of a node, whose callers need not move the clock. */
  NodeOperations of(String node, NodeOperations operations) {
    return (NodeOperations) Proxy.newProxyInstance(
        NodeOperations.class.getClassLoader(),
        new Class<?>[] {NodeOperations.class},
        (proxy, method, arguments) -> {
          if (UNTRACKED.contains(method.getName())) {
            return method.invoke(operations, arguments);
          }
          Object answer = call(operations, method, arguments);
          cluster.watchers().called();
          if (answer instanceof CompletionStage<?> stage) {
            waitFor(method.getName() + " on " + node, stage.toCompletableFuture(), arguments);
          }
          return answer instanceof NodeOperations view ? of(node, view) : answer;
        });
  }

  /** Lets time pass while the calling thread waits for a stage, for at most the timeout. */
  <T> CompletionStage<T> track(String what, CompletionStage<T> stage, Duration timeout) {
    begin();
    waitFor(what, stage.toCompletableFuture(), new Object[] {timeout});
    return stage;
  }

  /** Returns true if a thread waits for the response of a node. */
  boolean isWaiting(Thread thread) {
    return open.stream().anyMatch(call -> call.caller().equals(thread) && call.isWaitedFor());
  }

  private Object call(NodeOperations operations, Method method, Object[] arguments)
      throws Throwable {
    begin();
    try {
      return method.invoke(operations, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /** Where a call has a timeout of its own, that comes on top. */
  private void waitFor(String what, CompletableFuture<?> answer, Object[] arguments) {
    long timeoutMs = Arrays.stream(arguments == null ? new Object[0] : arguments)
        .mapToLong(argument -> argument instanceof Duration timeout ? timeout.toMillis() : 0)
        .sum();
    long lateMs = cluster.millis() + timeoutMs + PATIENCE.toMillis();
    Call call = new Call(what, Thread.currentThread(), answer, lateMs);
    if (!answer.isDone()) {
      add(call);
      var unused = answer.whenComplete((value, failure) -> open.remove(call));
    }
  }

  private synchronized void begin() {
    if (closed) {
      throw new IllegalStateException("the simulated cluster is closed");
    }
    if (!started) {
      started = true;
      Thread thread = new Thread(this::work, cluster.id() + "-time");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private synchronized void add(Call call) {
    open.add(call);
    notifyAll();
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }

  private void work() {
    try {
      while (awaitCaller()) {
        // A call that starts after the nodes have settled may need no time at all.
        List<Call> earlier = List.copyOf(open);
        cluster.passWhile(() -> earlier.stream().anyMatch(Call::isWaitedFor));
        open.forEach(this::giveUp);
      }
    } catch (InterruptedException | RuntimeException | AssertionError e) {
      open.forEach(call -> call.answer().completeExceptionally(e));
    }
  }

  /** Answers false once the cluster is closed. */
  private synchronized boolean awaitCaller() throws InterruptedException {
    while (!closed && !anyWaits()) {
      wait(open.isEmpty() ? 0 : 1); // nobody tells when a thread begins to wait
    }
    return !closed;
  }

  private boolean anyWaits() {
    return open.stream().anyMatch(Call::isWaitedFor);
  }

  private void giveUp(Call call) {
    if (cluster.millis() > call.lateMs()) {
      call.answer()
          .completeExceptionally(new TimeoutException(
              call.what() + " got no response in time: was the node paused or crashed?"));
    }
  }
}

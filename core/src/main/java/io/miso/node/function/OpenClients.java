package io.miso.node.function;

import io.miso.node.operation.NodeOperations;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the instances that have open clients, and renews the leases of their functions. A client is a session, or the SDK on an embedded node. Thread-safe.
 */
public final class OpenClients {
  private static final Logger LOG = LoggerFactory.getLogger(OpenClients.class);

  /** A running copy of a function. Several clients can belong to one instance. */
  public record Instance(String function, String replica, String nodeName, String nodeIp) {}

  /** The key of a registration. Its clients may report different node names and addresses. */
  private record Registration(String function, String replica) {
    Registration(Instance instance) {
      this(instance.function(), instance.replica());
    }
  }

  private final NodeOperations node;
  private final Map<Instance, Integer> counts = new ConcurrentHashMap<>();
  private final Map<Registration, Integer> countsByRegistration = new ConcurrentHashMap<>();

  /** The instances that have unregistered although a client is open. They renew no lease. */
  private final Set<Instance> unregistered = ConcurrentHashMap.newKeySet();

  public OpenClients(NodeOperations node) {
    this.node = node;
  }

  /** Counts a new client. */
  public void opened(Instance instance) {
    counts.merge(instance, 1, Integer::sum);
    countsByRegistration.merge(new Registration(instance), 1, Integer::sum);
  }

  /** Registers the instance of a client that has connected. At a limit, the client works without a registration. */
  public void connected(Instance instance) {
    register(instance).whenComplete((isNew, failure) -> {
      if (failure != null) {
        LOG.debug("cannot register a function instance: {}", failure.toString());
      }
    });
  }

  /** Removes the instance if this was its last client. The function's lease then runs out. */
  public void closed(Instance instance) {
    if (release(counts, instance)) {
      unregistered.remove(instance);
    }
    if (release(countsByRegistration, new Registration(instance))) {
      node.instanceGone(instance.function(), instance.replica());
    }
  }

  /** Decrements a count, and returns true if it reaches 0. */
  private static <K> boolean release(Map<K, Integer> counts, K key) {
    return counts.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1) == null;
  }

  /** Registers an instance. Completes with true if it was new. */
  public CompletionStage<Boolean> register(Instance instance) {
    unregistered.remove(instance);
    return node.register(
        instance.function(), instance.replica(), instance.nodeName(), instance.nodeIp());
  }

  /** Unregisters an instance until it registers again. Completes with true if it was known. */
  public CompletionStage<Boolean> unregister(Instance instance) {
    unregistered.add(instance);
    return node.unregister(instance.function(), instance.replica());
  }

  /** Renews the leases. The owner calls this once per {@code miso.functions.check-interval}. */
  public void renewLeases() {
    counts.keySet().stream()
        .filter(instance -> !unregistered.contains(instance))
        .map(Instance::function)
        .distinct()
        .forEach(node::renew);
  }
}

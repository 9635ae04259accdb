package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The messages of function discovery. */
public sealed interface DiscoveryCommand {

  /** Calls the handler of this message. */
  void applyTo(FunctionsCore core);

  /** Registers an instance. The reply is true if it is new, and fails at a limit. */
  record Register(
      String function, String pod, String nodeName, String nodeIp, CompletableFuture<Boolean> reply)
      implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.register(function, pod, nodeName, nodeIp, reply);
    }
  }

  /** Unregisters an instance. The reply is true if it was registered. */
  record Unregister(String function, String pod, CompletableFuture<Boolean> reply)
      implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.unregister(function, pod, reply);
    }
  }

  /** The last client of an instance has closed. */
  record InstanceGone(String function, String pod) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.instanceGone(function, pod);
    }
  }

  /** A function was called for the first time since its lease ended. */
  record Used(String function) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.used(function);
    }
  }

  /** This node has its first replica of a function. */
  record Held(String function) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.held(function);
    }
  }

  /** This node has dropped its last replica of a function. */
  record Released(String function) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.released(function);
    }
  }

  /** The pending changes of a function whose lease has ended are sent, or the time for that has passed. */
  record HandedOver(String function, long ending) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.handedOver(this);
    }
  }

  /** The set of functions with failover has changed. */
  record FailoverChanged() implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.orderedChanged();
    }
  }

  /** A peer has sent membership records. The action runs once they are merged. */
  record MergeTable(FunctionTable table, Runnable merged) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.heard(table, merged);
    }
  }

  /** An uplink has described its site. The action runs once the record is merged. */
  record MergeSite(SiteRecord site, Runnable merged) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.neighbour(site, merged);
    }
  }

  /** This node has received the tombstones that its site keeps for child sites. */
  record SiteTombstonesReceived() implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.siteTombstonesReceived();
    }
  }

  /** A node has shown a sign of life. */
  record PeerAlive(NodeId node) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.alive(node);
    }
  }

  /** Node discovery has dropped a peer, which never returns under this id if {@code forGood} is true. */
  record PeerRemoved(NodeId node, boolean forGood) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.forget(node, forGood);
    }
  }

  /** Has this node continue under a new id. */
  record ChangeId() implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.changeId();
    }
  }

  /** Announces that this node is shutting down, and which peers should keep its functions. */
  record Leave(Map<String, NodeId> keepers) implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.setLeaving(keepers);
    }
  }

  /** Ends expired leases, and removes the nodes that have been offline for too long. */
  record Check() implements DiscoveryCommand {
    @Override
    public void applyTo(FunctionsCore core) {
      core.check();
    }
  }
}

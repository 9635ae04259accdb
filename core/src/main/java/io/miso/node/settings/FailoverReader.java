package io.miso.node.settings;

import com.typesafe.config.Config;
import io.miso.node.settings.NodeSettings.Failover;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Reads and checks the section {@code miso.failover}. */
final class FailoverReader extends SectionReader {
  private static final String VOTERS = "failover.voters";
  private static final String FUNCTIONS = "failover.functions";
  private static final String REQUEUE = "failover.requeue";
  private static final String WITNESS = "failover.witness";
  private static final int MIN_VOTERS = 3;
  private static final int MAX_VOTERS = 7;

  FailoverReader(Config miso) {
    super(miso);
  }

  Failover read(String self) {
    SortedSet<String> voters = names(VOTERS);
    SortedSet<String> functions = names(FUNCTIONS);
    if (!voters.isEmpty() && (voters.size() < MIN_VOTERS || voters.size() > MAX_VOTERS)) {
      throw new InvalidSettingsException(
          named(VOTERS) + " must name " + MIN_VOTERS + " to " + MAX_VOTERS
              + " different nodes, not " + voters.size()
              + ", because a majority must survive the loss of a machine. With two data nodes, add a witness on a third machine.");
    }
    if (voters.isEmpty() && !functions.isEmpty()) {
      throw new InvalidSettingsException(
          named(FUNCTIONS) + " needs " + named(VOTERS)
              + ", because the voters decide which node is the primary. Name three nodes on different machines.");
    }
    SortedSet<String> requeue = names(REQUEUE);
    if (!functions.containsAll(requeue)) {
      throw new InvalidSettingsException(named(REQUEUE) + " may only name functions in "
          + named(FUNCTIONS) + ", because no others store their pops.");
    }
    return new Failover(
        List.copyOf(voters),
        functions,
        isWitness(self, voters),
        flag("failover.serve-alone"),
        positive("failover.timeout"),
        requeue);
  }

  /** A name lets all nodes have the same settings, as those of a DaemonSet must. */
  private boolean isWitness(String self, SortedSet<String> voters) {
    String text = miso.getString(WITNESS).strip();
    if (!text.equals("true") && !text.equals("false") && !voters.contains(text)) {
      throw new InvalidSettingsException(named(WITNESS) + " must be true, false or a name in "
          + named(VOTERS) + ", not '" + text + "'");
    }
    return text.equals("true") || text.equals(self);
  }

  private SortedSet<String> names(String key) {
    SortedSet<String> names = new TreeSet<>();
    for (String name : miso.getStringList(key)) {
      if (name.isBlank() || name.contains("=")) {
        throw new InvalidSettingsException(named(key) + " must list names, not '" + name + "'");
      }
      names.add(name.strip());
    }
    return Collections.unmodifiableSortedSet(names);
  }

  /** Checks the section against the node's other settings. */
  static void checkCombinations(NodeSettings settings) {
    Failover failover = settings.failover();
    String self = settings.nodeName();
    boolean hasStorage = settings.storage().mode() != NodeSettings.Storage.Mode.NONE;
    if (failover.voters().contains(self) && !hasStorage) {
      throw new InvalidSettingsException(
          named(VOTERS)
              + " names this node, which has no storage, but a voter must remember its votes. Set MISO_DATA_DIR, and MISO_STORAGE_MODE to async or sync.");
    }
    if (failover.isWitness() && failover.voters().isEmpty()) {
      throw new InvalidSettingsException(named(WITNESS) + " needs " + named(VOTERS)
          + ". Use the same value as on the other nodes.");
    }
    for (String function : failover.functions()) {
      if (settings.site().functions().contains(function)) {
        throw new InvalidSettingsException(
            named("site.functions") + " names function '" + function
                + "', which fails over automatically, and therefore stays within this site. Keep shared data in another function.");
      }
      if (self.equals(settings.functions().primaries().get(function))
          && (failover.isWitness() || !hasStorage)) {
        throw new InvalidSettingsException(
            named("functions.primaries") + " names this node for function '" + function
                + "', which fails over automatically, but this node "
                + (hasStorage ? "is a witness" : "has no storage")
                + ". Name a node that stores the function's data.");
      }
    }
  }
}

package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's row beside those of all others, whoever passes them on, and what follows from them: who is gone, and what
 * this node keeps. Pure, time is an input.
 */
public final class FunctionRows {

  /**
   * What comes of it.
   *
   * @param known is what the node knows from now on
   * @param publish others are to be told of this node's row
   * @param publishGone others are to be told at once that a node never comes back: one that took its address, and was told of the old one
   *     before, would go on counting on it
   * @param gone a node of which nothing is heard never comes back
   * @param forgotten the others take this node for gone; once
   */
  public record Effects(
      Consumer<FunctionView> known,
      Consumer<FunctionRow> publish,
      Consumer<GoneNode> publishGone,
      Consumer<NodeId> gone,
      Runnable forgotten) {}

  /**
   * So often in the time after which a node is forgotten each writes its row anew: a sign of life to those that hear of it from others alone.
   */
  private static final int SIGNS_OF_LIFE = 10;

  /** Operators know function discovery, not its parts. */
  private static final Logger LOG =
      LoggerFactory.getLogger("io.miso.node.discovery.FunctionDiscovery");

  private final NodeId self;
  private final NodeSettings settings;
  private final OwnRow own;
  private final Effects effects;
  private final Absences absences;
  private final Keepers keepers;
  private FunctionView view;
  private long passedMs;
  private long publishedMs;
  private boolean forgotten;

  /**
   * The rows as they are at the start.
   *
   * @param known what the node knows from before
   */
  public FunctionRows(
      FunctionView known,
      Absences absences,
      NodeId self,
      NodeSettings settings,
      OwnRow own,
      Effects effects,
      long nowMs) {
    this.self = self;
    this.settings = settings;
    this.own = own;
    this.effects = effects;
    this.absences = absences;
    this.view = known;
    this.passedMs = nowMs;
    this.keepers = new Keepers(self, settings.functions().minCopies());
    ownChanged(nowMs);
  }

  /** This node's row changed. */
  public void ownChanged(long nowMs) {
    publishedMs = nowMs;
    FunctionRow row = own.toRow();
    know(view.own(row));
    effects.publish().accept(row);
    chooseKept(nowMs);
  }

  /** Others say so. */
  public void heard(FunctionTable table, long nowMs) {
    FunctionView before = view;
    know(view.merge(table));
    view.rows().forEach((node, row) -> {
      if (!Objects.equals(row, before.row(node))) {
        absences.renewed(node);
      }
    });
    view.gone().stream()
        .filter(node -> !before.isGone(node) && absences.isAbsent(node))
        .forEach(effects.gone());
    if (view.forgottenHere() && !forgotten) {
      forgotten = true;
      effects.forgotten().run();
    }
    chooseKept(nowMs);
  }

  /** A node lives. */
  public void alive(NodeId node) {
    absences.alive(node);
  }

  /** A node never comes back: it left, or another one took its address. */
  public void gone(NodeId node, long nowMs) {
    if (!view.isGone(node)) {
      know(view.gone(node, nowMs));
      effects.publishGone().accept(GoneMarks.Mark.known(nowMs).of(node));
    }
    chooseKept(nowMs);
  }

  /** Time passed: to be called every check interval. */
  public void passed(long nowMs) {
    long mostMs = 2 * settings.functions().checkInterval().toMillis();
    absences.passed(Math.min(Math.max(0, nowMs - passedMs), mostMs), others());
    passedMs = nowMs;
    long forgetMs = settings.peers().forgetAfter().toMillis();
    Set<NodeId> toForget = absences.forAtLeast(forgetMs);
    GoneMarks.Part here = partHere(forgetMs);
    for (NodeId node : toForget) {
      LOG.warn(
          "node {} has been offline for {} (miso.peers.forget-after); removing it from the cluster",
          node,
          settings.peers().forgetAfter());
      know(view.forgotten(node, nowMs, here));
      effects.gone().accept(node);
    }
    if (nowMs - publishedMs >= forgetMs / SIGNS_OF_LIFE) {
      own.renew();
      ownChanged(nowMs);
    }
    chooseKept(nowMs);
  }

  /** Nobody takes in the row of a node that is forgotten, so it is no copy that counts. */
  private void chooseKept(long nowMs) {
    Set<NodeId> away = absences.forAtLeast(settings.functions().awayAfter().toMillis());
    if (own.keep(view.forgottenHere() ? Set.of() : keepers.chosen(view.rows(), away))) {
      ownChanged(nowMs);
    }
  }

  /** The nodes that are there; those that are on their way to be forgotten are not. */
  private GoneMarks.Part partHere(long forgetMs) {
    Set<NodeId> there = new TreeSet<>(view.rows().keySet());
    there.removeAll(absences.forAtLeast(forgetMs / 2));
    there.add(self);
    return new GoneMarks.Part(there.size(), there.iterator().next());
  }

  private Set<NodeId> others() {
    Set<NodeId> others = new HashSet<>(view.rows().keySet());
    others.remove(self);
    return others;
  }

  private void know(FunctionView latest) {
    view = latest;
    effects.known().accept(latest);
  }
}

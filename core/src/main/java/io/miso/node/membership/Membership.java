package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.membership.PeerStreams.Admission;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.replication.stream.PeerFaultException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.site.SitePermit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this node's set of peers in response to handshakes, broken streams and Goodbye frames.
 * Its only I/O is through {@link Effects} and the frames that it sends on the streams.
 */
public final class Membership {

  /** The actions that the owner performs for this class. */
  public interface Effects {
    /** Returns the address at which the peer can dial this node. */
    Seed ownAddressTowards(Seed peer);

    /** Returns the limits in this node's certificate if it is a site's. */
    default Optional<SitePermit> ownPermit() {
      return Optional.empty();
    }

    /**
     * Hands the stream to the peer's actor. The action runs once that actor receives its frames.
     */
    void attach(PeerIdentity peer, StreamLink link, Runnable attached);

    /** Announces a node to every peer. */
    void introduce(PeerFrame knownNodes);

    /** Removes a node. {@code forGood} means that it never returns under this id. */
    void remove(NodeId id, boolean forGood);

    /** Reports that another node uses this node's id, so this node needs a new one. */
    void nodeIdIsCopied();

    /** Runs the action after the delay. A later call for the same subject replaces it. */
    void later(Object subject, Duration delay, Runnable action);
  }

  private final Handshake handshake;
  private final NodeSettings.Peers settings;
  private final Refusals refusals;
  private final PeerStreams streams;
  private final Presence presence;
  private final Dialling dialling;
  private final Notices notices;
  private final Effects effects;
  private final PeerFrame farewell;
  private boolean leaving;

  public Membership(
      Handshake handshake,
      NodeSettings settings,
      PeerStreams streams,
      Dialling dialling,
      Notices notices,
      Effects effects,
      LimitCounts limits) {
    this.handshake = handshake;
    this.settings = settings.peers();
    this.refusals = new Refusals(streams, dialling, notices, this.settings.maxConnected(), limits);
    this.streams = streams;
    this.presence = new Presence(settings, streams, notices);
    this.dialling = dialling;
    this.notices = notices;
    this.effects = effects;
    this.farewell = Handshake.leaving(settings.storage().mode() == Mode.NONE);
  }

  /** Handles an incoming stream. Returns true if the node now waits for its Hello. */
  public boolean opened(StreamLink link) {
    boolean crowded = streams.crowded();
    streams.opened(link);
    if (crowded) {
      refusals.refuse(
          link, Handshake.tooMany("a node", "too many connections are waiting for a handshake"));
    }
    return !crowded;
  }

  /**
   * Handles the first frame of a stream. No more frames are read from a rejected stream.
   *
   * @param handled requests the next frame
   */
  public void firstFrame(StreamLink link, PeerFrame frame, Runnable handled) {
    if (!streams.awaitsHandshake(link)) {
      link.close();
      handled.run();
      return;
    }
    if (leaving) {
      streams.refuse(link);
      link.end(farewell);
      return;
    }
    Verdict verdict = handshake.judge(frame, link.permit(), effects.ownPermit());
    if (verdict instanceof Verdict.Accepted accepted) {
      accept(link, accepted, handled);
      return;
    }
    if (streams.isOverdue(link)) {
      // The newer dial will get the same response.
      streams.drop(link);
      link.close();
      return;
    }
    if (verdict instanceof Verdict.Rejected rejected) {
      refusals.refuse(link, rejected);

      return;
    }
    streams.refuse(link);
    if (verdict instanceof Verdict.TurnedAway turnedAway) {
      refusals.turnedAway(link, turnedAway.goodbye());
      if (turnedAway.goodbye().getReason() == Goodbye.Reason.COPIED_NODE_ID) {
        effects.nodeIdIsCopied();
      }
      link.close();
    } else if (verdict instanceof Verdict.Original && dialling.followsHandover()) {
      // The old daemon may have discovered this address before it handed over. A real original
      // dials again.
      refusals.postpone(link);
    } else if (verdict instanceof Verdict.Original) {
      link.end(Frames.goodbye(Goodbye.Reason.NOT_READY, "the node takes a new id"));
      effects.nodeIdIsCopied();
    } else {
      refusals.dialledItself(link);
      link.end(Frames.goodbye(Goodbye.Reason.SAME_NODE_ID, ""));
    }
  }

  /**
   * Handles a handshake timeout, and returns whether to wait for one more period. On an overloaded
   * machine the response may merely be late, so this node dials again but still accepts it.
   */
  public boolean timedOut(StreamLink link) {
    if (!streams.awaitsHandshake(link)) {
      return false;
    }
    Seed dialled = streams.dialledAddress(link).orElse(null);
    if (dialled == null) {
      streams.refuse(link);
      notices.strangerMisbehaved(link.remote(), "sent no Hello");
      link.close();
      return false;
    }
    if (streams.isOverdue(link)) {
      streams.drop(link);
      // Tells a late responder that closing this stream does not mean losing a peer.
      link.end(handshake.duplicate());
      return false;
    }
    streams.overdue(link);
    dialling.failed(dialled, new TimeoutException("no response"));
    return true;
  }

  /** Gives up an incoming stream that turns out to be an uplink. Returns false if it no longer waits for its first frame. */
  boolean release(StreamLink link) {
    boolean isWaiting = !leaving && !link.dialledHere() && streams.awaitsHandshake(link);
    if (isWaiting) {
      streams.drop(link);
    }
    return isWaiting;
  }

  /** Handles the end of a stream. */
  public void ended(StreamLink link, @Nullable Throwable cause) {
    streams.ended(link).ifPresent(ended -> {
      Seed dialled = ended.dialled();
      PeerIdentity peer = ended.peer();
      PeerFaultException fault = cause instanceof PeerFaultException its ? its : null;
      if (peer != null) {
        if (fault == null) {
          disconnected(peer, link.farewell().orElse(null), cause);
        } else {
          misbehaved(peer, String.valueOf(fault.getMessage()));
        }
        dialling.lost(dialled == null ? peer.address() : dialled);
      } else if (fault != null) {
        notices.strangerMisbehaved(link.remote(), String.valueOf(fault.getMessage()));
        if (dialled != null) {
          dialling.later(dialled);
        }
      } else if (dialled != null) {
        dialling.failed(dialled, cause);
      }
    });
  }

  /** Records that the peer's membership record was merged. */
  public void rowReceived(NodeId id) {
    if (streams.rowReceived(id)) {
      dialling.met(id);
    }
  }

  /**
   * Removes a peer that has left permanently. Its configured addresses are still dialled, because
   * another node may start there.
   */
  public void departed(PeerIdentity peer) {
    notices.left(peer);
    List<Seed> configured = dialling.configuredAddressesOf(peer.id());
    forget(new Presence.Forgotten(peer.id(), true));
    configured.forEach(dialling::lost);
  }

  /** Sends a Goodbye to every peer, and rejects all further handshakes. */
  public void leave() {
    leaving = true;
    dialling.leave();
    streams.links().forEach(link -> link.end(farewell));
  }

  private void accept(StreamLink link, Verdict.Accepted accepted, Runnable handled) {
    PeerIdentity peer = accepted.identity();
    if (refusals.refuses(link, peer)) {
      return;
    }
    Seed dialled = streams.dialledAddress(link).orElse(null);
    if (dialled != null) {
      dialling.answered(dialled, peer.id());
    } else if (dialling.goesBeforeStreamOf(peer)) {
      streams.refuse(link);
      link.end(Frames.goodbye(
          Goodbye.Reason.NOT_READY, "the node has started, and opens the stream itself"));
      return;
    }
    Admission admission = streams.admit(link, peer, accepted.stream(), accepted.process());
    if (admission == Admission.COPIED_ID) {
      refusals.refuseCopy(link, peer);
      return;
    }
    if (admission == Admission.CONTESTED) {
      streams.refuse(link);
      refusals.postpone(link);
      return;
    }
    if (admission == Admission.DUPLICATE) {
      if (dialled != null && streams.hasRowOf(peer.id())) {
        dialling.settled(dialled);
      }
      link.end(handshake.duplicate());
      handled.run();
      return;
    }
    presence.met(peer).forEach(this::forget);
    if (dialled == null) {
      link.send(handshake.hello(effects.ownAddressTowards(peer.address()), 0));
    }
    dialling.told(peer.address(), peer.id());
    introduceOthersTo(peer, link);
    effects.attach(peer, link, handled);
    effects.introduce(Frames.knownNodes(List.of(peer)));
    watch(peer);
  }

  /**
   * Sends the full peer list to a new peer. Existing peers learn only of the new one, because in a
   * large cluster full lists for all would be most of the traffic.
   */
  private void introduceOthersTo(PeerIdentity peer, StreamLink link) {
    List<PeerIdentity> others =
        streams.peers().stream().filter(other -> !other.id().equals(peer.id())).toList();
    if (!others.isEmpty()) {
      link.send(Frames.knownNodes(others));
    }
  }

  /**
   * Schedules the checks whether the stream is stable, and whether nodes with the same address or
   * name are alive. The delays are long enough to detect a dead stream.
   */
  private void watch(PeerIdentity peer) {
    Duration silence = Liveness.untilLost(settings.acceptablePause());
    effects.later(List.of("lasts", peer.id()), silence, () -> {
      if (streams.connected(peer.id())) {
        dialling.lasted(peer.id());
        presence.lasted(peer);
      }
    });
    if (presence.hasDoubles(peer)) {
      effects.later(
          List.of("doubles", peer.id()),
          Liveness.untilLossIsKnown(settings),
          () -> presence.confirmAlive(peer));
    }
  }

  private void misbehaved(PeerIdentity peer, String fault) {
    dialling.met(peer.id());
    refusals.bar(peer.id());
    effects.later(
        List.of("barred", peer.id()), settings.faultPause(), () -> refusals.unbar(peer.id()));
    presence.misbehaved(peer, fault).forEach(this::forget);
  }

  private void disconnected(
      PeerIdentity peer, @Nullable Goodbye farewell, @Nullable Throwable cause) {
    if (farewell != null && farewell.getReason() == Goodbye.Reason.DUPLICATE_STREAM) {
      presence.betweenStreams(peer);
      effects.later(List.of("between", peer.id()), Liveness.BETWEEN_STREAMS, () -> {
        if (presence.stillBetweenStreams(peer)) {
          lost(peer, "its stream was closed as a duplicate and not replaced");
        }
      });
    } else if (leaving || (farewell != null && farewell.getForGood())) {
      dialling.met(peer.id());
      presence.parted(peer);
    } else {
      lost(
          peer, farewell == null ? Causes.describe(cause) : "it reported: " + farewell.getDetail());
    }
  }

  private void lost(PeerIdentity peer, String cause) {
    dialling.met(peer.id());
    presence.lost(peer, cause).forEach(this::forget);
  }

  private void forget(Presence.Forgotten forgotten) {
    NodeId id = forgotten.id();
    dialling.met(id);
    presence.forget(id);
    streams.forget(id);
    dialling.forget(id);
    effects.remove(id, forgotten.forGood());
  }
}

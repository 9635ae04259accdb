package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteNames;
import io.miso.node.site.SitePermit;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Builds and validates the first frames of a peer stream. Performs no I/O. */
public final class Handshake {
  /** Incremented with every change that an older node would misinterpret. */
  public static final int PROTOCOL_VERSION = 1;

  /** The version on an uplink, which a release without sites would take for a stream between peers. */
  static final int UPLINK_PROTOCOL_VERSION = 2;

  /** Release 0.5.0 announces all of these, and reads them in the Hello of a peer. This node requires them. */
  public static final Hello CAPABILITIES = Hello.newBuilder()
      .setGivesRights(true)
      .setKnowsExpiry(true)
      .setKnowsFieldEnds(true)
      .setReadsShortAddresses(true)
      .setKnowsWriteTimes(true)
      .setBatchesFetches(true)
      .setReadsEncodedStates(true)
      .setReadsCellTypes(true)
      .setReadsBroadcasts(true)
      .setSpreadsRights(true)
      .setRelays(true)
      .setHasPositions(true)
      .setChecksHistory(true)
      .setKnowsFailover(true)
      .setKnowsTriggers(true)
      .build();

  private static final int MAX_NAME_LENGTH = NodeSettings.LONGEST_NODE_NAME;
  private static final long MIN_FRAME_BYTES = NodeSettings.Replication.LEAST_FRAME_BYTES;

  /** The result of validating a first frame. */
  sealed interface Verdict {
    /**
     * A valid peer.
     *
     * @param stream the peer's number for the stream, if the peer opened it
     * @param process distinguishes two nodes that use the same id
     */
    record Accepted(PeerIdentity identity, long stream, long process) implements Verdict {}

    record Rejected(Goodbye.Reason reason, String who, String detail) implements Verdict {}

    /** Another node has this node's id, and has run for longer. */
    record Original() implements Verdict {}

    /** The node dialled itself. */
    record Self() implements Verdict {}

    /** The other side sent a Goodbye instead of a Hello. */
    record TurnedAway(Goodbye goodbye) implements Verdict {}
  }

  private final NodeId self;
  private final long incarnation;
  private final long process;
  private final LongSupplier uptimeMs;
  private final NodeSettings settings;

  /**
   * Creates the handshake for one incarnation of a node.
   *
   * @param process a random number that identifies this process
   */
  Handshake(
      NodeId self, long incarnation, long process, NodeSettings settings, LongSupplier uptimeMs) {
    this.uptimeMs = uptimeMs;
    this.self = self;
    this.incarnation = incarnation;
    this.process = process;
    this.settings = settings;
  }

  public PeerFrame hello(Seed own, long stream) {
    return PeerFrame.newBuilder()
        .setHello(CAPABILITIES.toBuilder()
            .setUptimeMs(uptimeMs.getAsLong())
            .setHasRedisPort(settings.redis().port().isPresent())
            .setKnowsDocuments(true)
            .setProtocolVersion(PROTOCOL_VERSION)
            .setCluster(settings.clusterName())
            .setNodeId(self.toBytes())
            .setIncarnation(incarnation)
            .setName(settings.nodeName())
            .setHost(own.host())
            .setPort(own.port())
            .setMaxFrameBytes(settings.replication().maxFrameBytes())
            .setStream(stream)
            .setProcess(process)
            .setDurable(settings.storage().mode() != NodeSettings.Storage.Mode.NONE)
            .setSite(settings.site().name()))
        .build();
  }

  /**
   * Returns the Goodbye for a duplicate stream. It names the node that the kept stream leads to.
   */
  PeerFrame duplicate() {
    return PeerFrame.newBuilder()
        .setGoodbye(Goodbye.newBuilder()
            .setReason(Goodbye.Reason.DUPLICATE_STREAM)
            .setNodeId(self.toBytes()))
        .build();
  }

  /**
   * Returns the Goodbye that a leaving node sends on every stream.
   *
   * @param forGood whether the node has no storage, and so never returns under its id
   */
  static PeerFrame leaving(boolean forGood) {
    return PeerFrame.newBuilder()
        .setGoodbye(Goodbye.newBuilder()
            .setReason(Goodbye.Reason.SHUTTING_DOWN)
            .setDetail("the node is shutting down")
            .setForGood(forGood))
        .build();
  }

  /** Returns the rejection for a node that has reached its peer limit. */
  static Verdict.Rejected tooMany(String who, String detail) {
    return new Verdict.Rejected(Goodbye.Reason.TOO_MANY_PEERS, who, detail);
  }

  /** Returns the rejection for a peer whose id is in use by a connected peer or by this node. */
  static Verdict.Rejected copied(String who, String owner, NodeId id) {
    return new Verdict.Rejected(
        Goodbye.Reason.COPIED_NODE_ID,
        who,
        "duplicate node id " + id + ": " + owner + " already uses it, so the copy takes a new one");
  }

  /** Judges a node that wants to be a peer. */
  Verdict judge(PeerFrame first) {
    return judge(first, Optional.empty(), Optional.empty());
  }

  /**
   * @param permit the limits in the node's certificate
   * @param ownPermit the limits in this node's certificate
   */
  Verdict judge(PeerFrame first, Optional<SitePermit> permit, Optional<SitePermit> ownPermit) {
    Verdict verdict = judge(first, PROTOCOL_VERSION);
    if (!(verdict instanceof Verdict.Accepted)) {
      return verdict;
    }
    String site = first.getHello().getSite();
    String own = SiteNames.describe(settings.site().name());
    if (!site.equals(settings.site().name())) {
      return otherSite(
          first.getHello(),
          "it belongs to " + SiteNames.describe(shortened(site)) + ", not " + own
              + "; give peers the same MISO_SITE, and connect sites with MISO_UPLINKS");
    }
    if (permit.isEmpty()) {
      return verdict;
    }
    if (!permit.get().site().equals(site)) {
      return otherSite(
          first.getHello(),
          "its certificate is for " + SiteNames.describe(permit.get().site()) + ", not " + own);
    }
    // No grant applies between peers, and a node without limits may have any object.
    return ownPermit.isPresent() || permit.get().grant().equals(Grant.ALL)
        ? verdict
        : otherSite(
            first.getHello(),
            "its certificate has limits, and that of its peer has none; give all nodes of " + own
                + " a certificate from 'miso ca site'");
  }

  static Verdict.Rejected otherSite(Hello hello, String detail) {
    return new Verdict.Rejected(Goodbye.Reason.OTHER_SITE, who(hello), detail);
  }

  /** Judges everything but the site. */
  Verdict judge(PeerFrame first, int version) {
    if (first.hasGoodbye()) {
      return new Verdict.TurnedAway(first.getGoodbye());
    }
    if (!first.hasHello()) {
      return malformed("a node", "its first frame is not a Hello");
    }
    Hello hello = first.getHello();
    if (hello.getProtocolVersion() != version) {
      return new Verdict.Rejected(
          Goodbye.Reason.PROTOCOL_VERSION,
          who(hello),
          "it uses protocol version " + hello.getProtocolVersion() + " and this node uses version "
              + version + "; run the same release on both");
    }
    if (!hello.getCluster().equals(settings.clusterName())) {
      return new Verdict.Rejected(
          Goodbye.Reason.OTHER_CLUSTER,
          who(hello),
          "it belongs to cluster '" + shortened(hello.getCluster()) + "', not '"
              + settings.clusterName()
              + "'; if the nodes should form one cluster, give them the same MISO_CLUSTER_NAME");
    }
    if (!hello.toBuilder().mergeFrom(CAPABILITIES).build().equals(hello)) {
      return new Verdict.Rejected(
          Goodbye.Reason.PROTOCOL_VERSION,
          who(hello),
          "it runs a release older than 0.5.0; upgrade every node to 0.5.0 before any node to a later release");
    }
    return identify(hello);
  }

  private Verdict identify(Hello hello) {
    if (hello.getNodeId().size() != 16) {
      return malformed(
          who(hello), "the node id has " + hello.getNodeId().size() + " bytes, not 16");
    }
    if (hello.getHost().isEmpty()
        || hello.getHost().length() > MAX_NAME_LENGTH
        || hello.getName().length() > MAX_NAME_LENGTH
        || hello.getPort() < 1
        || hello.getPort() > 65535) {
      return malformed(who(hello), "name, host or port are missing or out of range");
    }
    if (hello.getMaxFrameBytes() < MIN_FRAME_BYTES) {
      return malformed(who(hello), "max_frame_bytes is below " + MIN_FRAME_BYTES);
    }
    NodeId id = NodeId.of(hello.getNodeId());
    if (id.equals(self)) {
      if (hello.getProcess() == process) {
        return new Verdict.Self();
      }
      // Not the incarnation, because a copy's clock may be wrong.
      boolean isOlder = hello.getUptimeMs() > uptimeMs.getAsLong();
      return isOlder && !hello.hasUplink()
          ? new Verdict.Original()
          : copied(who(hello), "this node", self);
    }
    return new Verdict.Accepted(
        new PeerIdentity(
            id,
            hello.getIncarnation(),
            hello.getName(),
            new Seed(hello.getHost(), hello.getPort()),
            hello.getMaxFrameBytes(),
            hello.getDurable(),
            hello.getHasRedisPort(),
            null,
            0,
            hello.getKnowsDocuments()),
        hello.getStream(),
        hello.getProcess());
  }

  private static String who(Hello hello) {
    return shortened(hello.getName()) + " (" + shortened(hello.getHost()) + ":" + hello.getPort()
        + ")";
  }

  /** Truncates unvalidated text for the log. */
  private static String shortened(String text) {
    return text.length() <= MAX_NAME_LENGTH ? text : text.substring(0, MAX_NAME_LENGTH);
  }

  private static Verdict malformed(String who, String detail) {
    return new Verdict.Rejected(Goodbye.Reason.MALFORMED, who, detail);
  }
}

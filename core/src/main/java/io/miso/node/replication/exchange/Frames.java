package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchAcknowledgement;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.NodeAddress;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreAnswer;
import io.miso.grpc.replication.v1.SummaryAnswer;
import io.miso.grpc.replication.v1.SummaryRequest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.Outgoing;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the frames of the peer protocol. */
public final class Frames {
  private Frames() {}

  public static PeerFrame goodbye(Goodbye.Reason reason, String detail) {
    return PeerFrame.newBuilder()
        .setGoodbye(Goodbye.newBuilder().setReason(reason).setDetail(detail))
        .build();
  }

  /** Returns a frame that lists the nodes known to this node. */
  public static PeerFrame knownNodes(List<PeerIdentity> peers) {
    KnownNodes.Builder nodes = KnownNodes.newBuilder();
    for (PeerIdentity peer : peers) {
      nodes.addNodes(NodeAddress.newBuilder()
          .setNodeId(peer.id().toBytes())
          .setHost(peer.address().host())
          .setPort(peer.address().port()));
    }
    return PeerFrame.newBuilder().setKnownNodes(nodes).build();
  }

  /** Returns a frame that announces the permanent removal of a node. */
  public static PeerFrame gone(GoneNode gone) {
    return table(FunctionTable.newBuilder().addGone(gone));
  }

  /** Returns a frame with some of a membership table. */
  public static PeerFrame table(FunctionTable.Builder part) {
    return PeerFrame.newBuilder().setFunctionTable(part).build();
  }

  public static PeerFrame batch(Batch batch) {
    return PeerFrame.newBuilder().setBatch(batch).build();
  }

  /**
   * Returns the acknowledgement of a batch.
   *
   * @param isSaved true if its states are as durable as this node's settings require
   */
  public static PeerFrame acknowledgement(long sequence, boolean isSaved) {
    return PeerFrame.newBuilder()
        .setBatchAcknowledgement(
            BatchAcknowledgement.newBuilder().setSequence(sequence).setUnsaved(!isSaved))
        .build();
  }

  /**
   * Returns the response to a partly rejected batch.
   *
   * @param untaken the rejected states
   */
  public static PeerFrame refusal(long sequence, boolean isSaved, BatchRefusal untaken) {
    return PeerFrame.newBuilder()
        .setBatchRefusal(untaken.toBuilder().setSequence(sequence).setUnsaved(!isSaved))
        .build();
  }

  /**
   * Adds this node's status to a heartbeat.
   *
   * @param isFull true if this node's heap is full
   * @param timeMs this node's current time
   */
  public static PeerFrame heartbeat(PeerFrame heartbeat, boolean isFull, long timeMs) {
    return PeerFrame.newBuilder()
        .setHeartbeat(heartbeat.getHeartbeat().toBuilder().setFull(isFull).setTimeMs(timeMs))
        .build();
  }

  public static PeerFrame restoreAnswer(RestoreAnswer answer) {
    return PeerFrame.newBuilder().setRestoreAnswer(answer).build();
  }

  public static PeerFrame digests(Digests digests) {
    return PeerFrame.newBuilder().setDigests(digests).build();
  }

  public static PeerFrame summaryRequest(Outgoing.Question question) {
    CrdtKey key = question.key();
    return PeerFrame.newBuilder()
        .setSummaryRequest(SummaryRequest.newBuilder()
            .setAddress(address(key.object(), key.name()))
            .setType(key.type().number())
            .setDigest(question.digest())
            .setNumber(question.number()))
        .build();
  }

  public static PeerFrame summaryAnswer(SummaryAnswer answer) {
    return PeerFrame.newBuilder().setSummaryAnswer(answer).build();
  }

  /** Returns the states in a frame of any kind. */
  public static List<EncodedStates> states(PeerFrame frame) {
    return switch (frame.getFrameCase()) {
      case BATCH -> frame.getBatch().getEncodedList();
      case FETCH_ANSWER -> frame.getFetchAnswer().getStatesList();
      case RESTORE_ANSWER -> frame.getRestoreAnswer().getStatesList();
      case RIGHTS_ANSWER -> frame.getRightsAnswer().getStatesList();
      case RIGHTS_INVITATION -> frame.getRightsInvitation().getStatesList();
      default -> List.of();
    };
  }

  public static CrdtKey key(CrdtAddress address, CrdtType type) {
    return new CrdtKey(object(address), address.getName(), type);
  }

  public static ObjectKey object(CrdtAddress address) {
    return new ObjectKey(address.getFunction(), address.getObjectId());
  }

  /**
   * Returns an address for a list, without the parts that can be inferred.
   *
   * @param before the object of the previous address; null for the first
   */
  public static CrdtAddress shortAddress(
      ObjectKey object, String name, @Nullable ObjectKey before) {
    CrdtAddress.Builder address = CrdtAddress.newBuilder().setName(name);
    if (!object.equals(before)) {
      address
          .setFunction(object.function())
          .setObjectId(object.isDefault() ? "" : object.objectId());
    }
    return address.build();
  }

  /** Expands a list of {@link #shortAddress short} addresses. */
  public static List<CrdtAddress> spelledOut(List<CrdtAddress> addresses) {
    List<CrdtAddress> whole = new ArrayList<>(addresses.size());
    @Nullable ObjectKey object = null;
    for (CrdtAddress each : addresses) {
      object = object(each, object);
      whole.add(address(object, each.getName()));
    }
    return whole;
  }

  /** Returns the object of a {@link #shortAddress short address}, given that of the previous one. */
  private static ObjectKey object(CrdtAddress address, @Nullable ObjectKey before) {
    return before == null || !address.getFunction().isEmpty()
        ? ObjectKey.of(address.getFunction(), address.getObjectId())
        : before;
  }

  public static CrdtAddress address(ObjectKey object, String name) {
    return CrdtAddress.newBuilder()
        .setFunction(object.function())
        .setObjectId(object.objectId())
        .setName(name)
        .build();
  }
}

package io.miso.node.simulation.core;

import com.google.protobuf.TextFormat;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.CrdtUpdate;
import java.util.List;
import java.util.stream.Collectors;

/** Frames as a reader of a trace wants them. */
final class Text {
  private Text() {}

  static String of(PeerFrame frame) {
    return switch (frame.getFrameCase()) {
      case BATCH ->
        "batch " + frame.getBatch().getSequence() + updates(Batches.updates(frame.getBatch()));
      case BATCH_ACKNOWLEDGEMENT -> "has " + frame.getBatchAcknowledgement().getSequence();
      case BATCH_REFUSAL -> "does not take all of " + frame.getBatchRefusal().getSequence();
      case RESTORE_ANSWER ->
        "answers" + updates(Batches.updates(frame.getRestoreAnswer().getStatesList()));
      case FETCH_REQUEST ->
        "asks for "
            + frame.getFetchRequest().getAddressesList().stream()
                .map(CrdtAddress::getName)
                .toList();
      case FETCH_ANSWER ->
        "responds" + updates(Batches.updates(frame.getFetchAnswer().getStatesList()));
      case FUNCTION_ROW ->
        "row " + frame.getFunctionRow().getVersion() + " runs "
            + frame.getFunctionRow().getFunctionsList().stream()
                .filter(FunctionEntry::getRuns)
                .map(FunctionEntry::getFunction)
                .toList();
      case POSITION_REPORT ->
        "reports "
            + TextFormat.printer()
                .emittingSingleLine(true)
                .printToString(frame.getPositionReport());
      default -> frame.getFrameCase().toString();
    };
  }

  private static String updates(List<CrdtUpdate> updates) {
    return updates.stream()
        .map(update -> (update.isFull() ? "full " : "") + update.address().getName() + " of "
            + update.address().getFunction())
        .collect(Collectors.joining(", ", " [", "]"));
  }
}

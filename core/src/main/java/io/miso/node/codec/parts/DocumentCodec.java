package io.miso.node.codec.parts;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.ByteValue;
import io.miso.crdt.Document;
import io.miso.crdt.DocumentCell;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.WriterGroup;
import io.miso.grpc.replication.v1.Writes;
import java.util.List;

/** Encodes a document. Its replica table also has the writers of parents that it has not seen. */
public final class DocumentCodec {
  private DocumentCodec() {}

  public static CausalState encode(Document state, StateWriter writer) {
    ReplicaTable table = writer.table();
    CausalState.Builder encoded = writer.causal(state.liveDots(), new CellForm(table)).toBuilder();
    for (List<ReplicaId> group : state.writerGroups()) {
      WriterGroup.Builder replicas = encoded.addWriterGroupsBuilder();
      group.forEach(replica -> replicas.addReplicas(table.indexOf(replica)));
    }
    return encoded.build();
  }

  /**
   * Decodes a state or delta.
   *
   * @throws IllegalArgumentException if the message is not canonical
   */
  public static Document decode(CausalState encoded, StateReader reader) {
    ReplicaTable table = reader.table();
    List<List<ReplicaId>> groups = encoded.getWriterGroupsList().stream()
        .map(group -> group.getReplicasList().stream().map(table::get).toList())
        .toList();
    Document state = Document.of(
        CausalCodec.decode(encoded.getWritesList(), table, new CellForm(table)),
        reader.context(encoded.getContextList(), true),
        groups);
    if (!groups.isEmpty() && !groups.equals(state.writerGroups())) {
      throw new IllegalArgumentException("the writer groups of a document are not canonical");
    }
    return state;
  }

  private record CellForm(ReplicaTable table) implements CausalCodec.Form<DocumentCell> {
    @Override
    public void encode(DocumentCell cell, Writes.Builder writes) {
      writes
          .addDocumentCellsBuilder()
          .setPath(UnsafeByteOperations.unsafeWrap(cell.path().bytes()))
          .setValue(ValueCodec.encode(cell.value()))
          .setStamp(cell.stamp())
          .setFlags(cell.flags())
          .addAllParents(CausalCodec.encodeDots(cell.parents(), table));
    }

    @Override
    public DocumentCell decode(Writes writes, int index) {
      var cell = writes.getDocumentCells(index);
      return new DocumentCell(
          (ByteValue) Value.of(cell.getPath().toByteArray()),
          ValueCodec.decode(cell.getValue()),
          cell.getStamp(),
          cell.getFlags(),
          CausalCodec.decodeDots(cell.getParentsList(), table));
    }

    @Override
    public boolean fits(Writes writes, int dots) {
      return writes.getDocumentCellsCount() == dots
          && writes.getCellsCount() + writes.getValuesCount() == 0
          && writes.getStampsCount() + writes.getPresentCount() == 0;
    }
  }
}

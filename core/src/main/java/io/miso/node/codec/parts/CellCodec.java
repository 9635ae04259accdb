package io.miso.node.codec.parts;

import io.miso.crdt.Cell;
import io.miso.crdt.Dot;

/** Encodes the payload of a dot in a cell-based type. */
final class CellCodec {

  private static final Cell.Kind[] KINDS = Cell.Kind.values();

  private CellCodec() {}

  static io.miso.grpc.replication.v1.Cell encode(Cell cell) {
    var encoded = io.miso.grpc.replication.v1.Cell.newBuilder()
        .setKind(cell.kind().number())
        .setKey(ValueCodec.encode(cell.key()))
        .setStamp(cell.stamp())
        .setWrittenMs(cell.writtenMs())
        .setValue(ValueCodec.encode(cell.value()));
    Dot target = cell.target();
    if (target != null) {
      encoded
          .setTargetReplica(ReplicaTable.encode(target.replica()))
          .setTargetSequence(target.sequence());
    }
    return encoded.build();
  }

  static Cell decode(io.miso.grpc.replication.v1.Cell encoded) {
    Dot target = encoded.hasTargetReplica() || encoded.getTargetSequence() != 0
        ? new Dot(ReplicaTable.decode(encoded.getTargetReplica()), encoded.getTargetSequence())
        : null;
    return new Cell(
        kind(encoded.getKind()),
        ValueCodec.decode(encoded.getKey()),
        encoded.getStamp(),
        ValueCodec.decode(encoded.getValue()),
        target,
        encoded.getWrittenMs());
  }

  private static Cell.Kind kind(int number) {
    for (Cell.Kind kind : KINDS) {
      if (kind.number() == number) {
        return kind;
      }
    }
    throw new IllegalArgumentException("unknown kind of cell: " + number);
  }
}

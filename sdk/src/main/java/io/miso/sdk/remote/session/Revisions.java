package io.miso.sdk.remote.session;

import io.miso.grpc.node.v1.SyncScope;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Read;
import io.miso.grpc.session.v1.Request;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;

/** Returns the protocol revision that a node needs for a message. An older node would ignore some of its fields, and so do something else. */
final class Revisions {

  private Revisions() {}

  static int of(CrdtKind kind) {
    if (kind.has(CrdtKind.Trait.REVISION_3)) {
      return 3;
    }
    return kind.has(CrdtKind.Trait.REVISION_1) ? 1 : 0;
  }

  static int of(Operation operation) {
    return Math.max(ofKind(operation), of(operation.getDelivery().getScope()));
  }

  private static int of(SyncScope scope) {
    return scope == SyncScope.SYNC_SCOPE_SITE ? 0 : 2;
  }

  private static int ofKind(Operation operation) {
    return switch (operation.getKindCase()) {
      case ADD,
          ADD_ELEMENT,
          REMOVE_ELEMENT,
          ASSIGN,
          ENABLE,
          REMOVE_KEY,
          DELETE,
          EXPIRE,
          READ_RIGHTS,
          READ_END,
          KIND_NOT_SET -> 0;
      case ADD_NEW_ELEMENT,
          ASSIGN_IF_ABSENT,
          RENEWING,
          POP,
          SET_SCORE,
          ADD_SCORE,
          PUSH,
          APPEND,
          SPREAD -> 1;
      case CONDITION, READ_VERSION, PATCH -> 3;
      case READ -> of(operation.getRead());
      case UPDATE_FIELD -> of(operation.getUpdateField().getOperation());
      case LASTING -> of(operation.getLasting().getOperation());
      case TRANSFER -> Op.Transfer.isNodeId(operation.getTransfer().getToNodeId()) ? 0 : 1;
    };
  }

  private static int of(Read read) {
    return switch (read.getWhatCase()) {
      case WHOLE, CONTAINS, COUNT, WHAT_NOT_SET -> 0;
      case SLICE, MEMBER -> 1;
      case AT -> 3;
      case RANGE -> read.getRange().getReverse() || read.getRange().getLimit() != 0 ? 1 : 0;
    };
  }

  static int of(Request request) {
    if (request.hasBatch()) {
      return of(request.getBatch());
    }
    if (request.hasQuery() || request.hasIndex()) {
      return QueryCodec.REVISION;
    }
    if (request.hasSync()) {
      return of(request.getSync().getScope());
    }
    return request.hasListObjects() || (request.hasList() && request.getList().hasPage()) ? 1 : 0;
  }

  private static int of(Batch batch) {
    int revision = batch.hasDelivery() ? Math.max(1, of(batch.getDelivery().getScope())) : 0;
    for (BatchOperation each : batch.getOperationsList()) {
      revision = Math.max(
          revision, Math.max(of(OperationCodec.kind(each.getType())), of(each.getOperation())));
    }
    return revision;
  }
}

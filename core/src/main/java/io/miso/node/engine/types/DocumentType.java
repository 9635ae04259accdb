package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Document;
import io.miso.crdt.DocumentException;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.DocumentCodec;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The document. Its whole value has the form of a register's. */
final class DocumentType implements DataType<Document> {
  private final UpdateHandler<Document> write = patching(Effect.WRITE);
  private final UpdateHandler<Document> remove = patching(Effect.REMOVE);

  private static UpdateHandler<Document> patching(Effect effect) {
    return UpdateHandler.<Document, Update.Patch>of(
        effect, DocumentType::patch, (update, before, after) -> result(update.patch(), after));
  }

  @Override
  public @Nullable UpdateHandler<Document> handler(Update update) {
    if (!(update instanceof Update.OfDocument document)) {
      return null;
    }
    return switch (document.kind()) {
      case PATCH -> ((Update.Patch) update).patch().onlyRemoves() ? remove : write;
    };
  }

  private static Mutation<Document> patch(
      Document state, Update.Patch update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    try {
      return state.edit(
          replica, scope.clock().next(), update.patch(), scope.limits().limits().valueBytes());
    } catch (DocumentException e) {
      String message = String.valueOf(e.getMessage());
      throw switch (e.reason()) {
        case INVALID -> new RefusedException(Reason.INVALID, "patch", message);
        case MISMATCH, TEST_FAILED ->
          new RefusedException(Reason.INVALID, Update.Patch.CONFLICT, message);
        case OUT_OF_RANGE -> new RefusedException(Reason.OUT_OF_RANGE, "", message);
        case LIMIT -> new RefusedException(Reason.LIMIT, "", message);
      };
    }
  }

  private static StepResult result(DocumentPatch patch, Document after) {
    JsonPointer number = patch.lastIncrement();
    return number == null
        ? StepResult.DONE
        : new StepResult.Element(after.get(number).orElse(null));
  }

  @Override
  public boolean canExpire() {
    return true;
  }

  @Override
  public boolean hasFixedSize() {
    return false;
  }

  @Override
  public boolean isBlind(Update update) {
    return false;
  }

  @Override
  public OperationResult read(Document state) {
    return new OperationResult.Values(state.value().stream().toList());
  }

  @Override
  public @Nullable OperationResult answer(Document state, Question.What question) {
    return question instanceof Question.At at
        ? new OperationResult.Values(state.get(at.path()).stream()
            .filter(value -> value.kind() != Value.Kind.NULL)
            .toList())
        : null;
  }

  @Override
  public OptionalInt size(Document state) {
    return OptionalInt.empty();
  }

  @Override
  public @Nullable SetView<Document> asSet() {
    return null;
  }

  @Override
  public void describe(Document state, JsonGenerator json) throws IOException {
    JsonValues.write(state.value().orElse(Value.nullValue()), json);
  }

  @Override
  public Set<ReplicaId> replicaTable(Document state) {
    Set<ReplicaId> replicas = state.replicas();
    state.forEachLive((dot, cell) -> cell.parents().forEach(each -> replicas.add(each.replica())));
    state.writerGroups().forEach(replicas::addAll);
    return replicas;
  }

  @Override
  public void encode(Document state, StateWriter writer, CrdtState.Builder encoded) {
    encoded.setDocument(DocumentCodec.encode(state, writer));
  }

  @Override
  public Document decode(CrdtState encoded, StateReader reader) {
    return DocumentCodec.decode(encoded.getDocument(), reader);
  }
}

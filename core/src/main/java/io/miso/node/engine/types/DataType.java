package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a node knows about one data type. No method has a default, so the compiler lists what a new type lacks. Implementations are
 * stateless; {@link DataTypes} selects them.
 *
 * @param <S> the class of the type's states
 */
public interface DataType<S extends Crdt<?>> {

  /** Returns true if the type can have an expiry time. */
  boolean canExpire();

  /** Returns true if an existing state grows only by a few bytes per writing node. A node with a full heap still accepts writes to it. */
  boolean hasFixedSize();

  /**
   * Returns the handler of an update, or null if the type does not accept it. Use an exhaustive {@code switch} for each family that the type
   * supports, and do not allocate. {@link Update.OfAnyType} is handled elsewhere.
   */
  @Nullable
  UpdateHandler<S> handler(Update update);

  /**
   * Returns true if the update takes effect even on the writes that it has not seen. In restore mode {@code reads}, such an update asks no peer.
   * False is always safe.
   */
  boolean isBlind(Update update);

  /** Returns the whole value. */
  OperationResult read(S state);

  /** Answers a question, or returns null if the type does not support it. {@link Question.OfAnyType} is handled elsewhere. */
  @Nullable
  OperationResult answer(S state, Question.What question);

  /** Returns the number of elements or entries, or nothing if the type is not a collection. Must be cheap. */
  OptionalInt size(S state);

  /** Returns the view through which watchers receive large states as differences, or null if the type is not a set. */
  @Nullable
  SetView<S> asSet();

  /** Writes the value as JSON, for the console and for export files. */
  void describe(S state, JsonGenerator json) throws IOException;

  /** Returns the replicas to which {@link #encode} refers by index. */
  Set<ReplicaId> replicaTable(S state);

  /** Sets the type's field of {@code encoded}. */
  void encode(S state, StateWriter writer, CrdtState.Builder encoded);

  /**
   * Decodes the type's field of {@code encoded}.
   *
   * @throws IllegalArgumentException if the field is not canonical
   */
  S decode(CrdtState encoded, StateReader reader);
}

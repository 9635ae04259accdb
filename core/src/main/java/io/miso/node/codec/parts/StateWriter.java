package io.miso.node.codec.parts;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.Dot;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.Runs;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The encoder of one state: either a whole state with its causal context, or a map value that shares the context of its map. */
public final class StateWriter {
  private final ReplicaTable table;
  private final @Nullable CausalContext context;
  private final Function<Crdt<?>, CrdtState> standalone;

  /**
   * Creates the writer of a state.
   *
   * @param context null for a map value
   * @param standalone encodes a nested state that has its own context and replica table
   */
  public StateWriter(
      ReplicaTable table,
      @Nullable CausalContext context,
      Function<Crdt<?>, CrdtState> standalone) {
    this.table = table;
    this.context = context;
    this.standalone = standalone;
  }

  public ReplicaTable table() {
    return table;
  }

  /** Returns the encoded causal context, which is empty for a map value. */
  public List<Runs> context() {
    return context == null ? List.of() : CausalCodec.encode(context, table);
  }

  /** Encodes the context and the live writes of a causal type. */
  public <W> CausalState causal(Map<Dot, W> live, CausalCodec.Form<W> form) {
    return CausalState.newBuilder()
        .addAllContext(context())
        .addAllWrites(CausalCodec.encode(live, table, form))
        .build();
  }

  /** Returns the writer for the values of the map that this writer encodes. */
  public StateWriter forMapValues() {
    return new StateWriter(table, null, standalone);
  }

  /** Encodes a nested state that has its own context and replica table. */
  public CrdtState standalone(Crdt<?> state) {
    return standalone.apply(state);
  }
}

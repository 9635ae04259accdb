package io.miso.node.codec.parts;

import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.Dot;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.Runs;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The decoder of one state; the counterpart of {@link StateWriter}. */
public final class StateReader {
  private final ReplicaTable table;
  private final @Nullable CausalContext mapContext;
  private final Function<CrdtState, Crdt<?>> standalone;

  /**
   * Creates the reader of a state.
   *
   * @param mapContext the context of the outermost map, or null if the state is not a map value
   * @param standalone decodes a nested state that has its own context and replica table
   */
  public StateReader(
      ReplicaTable table,
      @Nullable CausalContext mapContext,
      Function<CrdtState, Crdt<?>> standalone) {
    this.table = table;
    this.mapContext = mapContext;
    this.standalone = standalone;
  }

  public ReplicaTable table() {
    return table;
  }

  public boolean isMapValue() {
    return mapContext != null;
  }

  /**
   * Returns the state's causal context.
   *
   * @param gaps whether a replica may have no dots
   */
  public CausalContext context(List<Runs> encoded, boolean gaps) {
    if (mapContext == null) {
      return CausalCodec.decodeContext(encoded, table, gaps);
    }
    if (!encoded.isEmpty()) {
      throw new IllegalArgumentException("a map value has its own causal context");
    }
    return mapContext;
  }

  /** Decodes a causal type from its live writes and its context. */
  public <W, S> S causal(
      CausalState state,
      CausalCodec.Form<W> form,
      BiFunction<Map<Dot, W>, CausalContext, S> fromParts) {
    if (state.getWriterGroupsCount() > 0) {
      throw new IllegalArgumentException("only a document can have writer groups");
    }
    return fromParts.apply(
        CausalCodec.decode(state.getWritesList(), table, form),
        context(state.getContextList(), false));
  }

  /** Returns the reader for the values of a map with the given context. */
  public StateReader forMapValues(CausalContext context) {
    return new StateReader(table, context, standalone);
  }

  /** Decodes a nested state that has its own context and replica table. */
  public Crdt<?> standalone(CrdtState state) {
    return standalone.apply(state);
  }
}

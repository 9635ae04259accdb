package io.miso.sdk.embedded;

import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import java.util.concurrent.CompletionStage;

/** A client that has started its own node. Closing it hands the node's data to a running peer, and stops the node. */
public interface EmbeddedClient extends Miso {

  /** Returns the node, for its address, health, metrics and transactions, or to open further functions with {@link EmbeddedMiso#of(MisoNode, String)}. */
  MisoNode node();

  /** Like {@link #awaitData}, without blocking. The stage fails if the node stops first. */
  CompletionStage<Void> whenLoaded();
}

package io.miso.sdk.embedded;

import io.miso.node.MisoNode;
import io.miso.sdk.binding.proxy.BoundMiso;
import java.util.concurrent.CompletionStage;

/** The client that {@link EmbeddedBuilder} starts. */
final class NodeOwner extends BoundMiso implements EmbeddedClient {
  private final MisoNode node;
  private final NodeBinding binding;

  NodeOwner(MisoNode node, NodeBinding binding) {
    super(binding);
    this.node = node;
    this.binding = binding;
  }

  @Override
  public MisoNode node() {
    return node;
  }

  @Override
  public CompletionStage<Void> whenLoaded() {
    return binding.hasData().thenAccept(hasData -> {});
  }
}

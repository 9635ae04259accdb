package io.miso.node.actor;

import akka.actor.typed.Behavior;
import io.miso.node.engine.object.CrdtCommand;
import io.miso.node.engine.object.ObjectCommand;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Finds the behaviour for a core's protocol. The cores start each other, but cannot name a class that depends on Akka. */
final class ProtocolBehaviors {
  private interface Factory<M> {
    Behavior<M> create(Function<Runner<M>, Core<M>> core);
  }

  private static final Map<Class<?>, Factory<?>> FACTORIES = Map.ofEntries(
      entry(ObjectCommand.class, StatefulObjectActor::of),
      entry(CrdtCommand.class, CrdtActor::of),
      entry(DiscoveryCommand.class, FunctionDiscoveryActor::of));

  private ProtocolBehaviors() {}

  @SuppressWarnings("unchecked") // each entry has one type for its key and its value
  static <M> Behavior<M> of(Class<M> protocol, Function<Runner<M>, Core<M>> core) {
    return ((Factory<M>) Objects.requireNonNull(FACTORIES.get(protocol), protocol::getName))
        .create(core);
  }

  private static <M> Map.Entry<Class<M>, Factory<M>> entry(Class<M> protocol, Factory<M> factory) {
    return Map.entry(protocol, factory);
  }
}

package io.miso.node.trigger;

import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.replication.v1.TriggerDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the {@link Retention} to a function or a pattern that the configuration has replaced. Pure.
 *
 * <p>A former definition is part of its successor, so no node sees one without the other and deletes a ledger.
 */
final class FormerDefinitions {
  static final int MAX_FORMER = 8;

  private FormerDefinitions() {}

  /** Returns the successor of a definition. It continues the ledger of its function, if there is one. */
  static TriggerDefinition.Builder replace(
      TriggerDefinition known,
      TriggerSpec spec,
      Supplier<TriggerDefinition.Builder> fresh,
      long timeMs) {
    List<TriggerDefinition> former = new ArrayList<>();
    if (known.hasSpec() && known.getIsStarted()) {
      former.add(Retention.begin(Retention.cancel(known).build(), timeMs)
          .setIsConfigured(true)
          .clearFormer()
          .build());
    }
    withFormer(known).skip(1).forEach(former::add);
    former.removeIf(each -> Selection.isSame(each.getSpec(), spec));
    return withFormer(known)
        .filter(each -> each.getSpec().getFunction().equals(spec.getFunction()))
        .findFirst()
        .map(each -> Retention.cancel(each).setSpec(spec))
        .orElseGet(fresh)
        .clearFormer()
        .addAllFormer(former.subList(0, Math.min(MAX_FORMER, former.size())));
  }

  /** Returns a definition and its former ones, newest first; nothing if the trigger is removed. */
  static Stream<TriggerDefinition> withFormer(TriggerDefinition definition) {
    return definition.hasSpec()
        ? Stream.concat(Stream.of(definition), definition.getFormerList().stream())
        : Stream.empty();
  }

  /** Groups {@link #withFormer} by generation. The first of a group is in force, and the others have its former patterns. */
  static Map<Long, List<TriggerDefinition>> byGeneration(TriggerDefinition definition) {
    return withFormer(definition)
        .collect(Collectors.groupingBy(
            TriggerDefinition::getGeneration, LinkedHashMap::new, Collectors.toList()));
  }
}

package io.miso.app.conformance.driver;

import static io.miso.app.conformance.driver.Elements.element;
import static io.miso.app.conformance.driver.Elements.whole;

import io.miso.sdk.Batch;
import io.miso.sdk.Conditional;
import io.miso.sdk.Crdts;
import io.miso.sdk.Element;
import io.miso.sdk.Lease;
import io.miso.sdk.ORMap;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Versioned;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.proxy.Families;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Executes the commands for conditions, versions and locks, and keeps the leases. */
final class ConditionPerformer {
  private final Map<String, List<Lease>> leasesByLock = new ConcurrentHashMap<>();

  static boolean takes(String verb) {
    return verb.startsWith("require") || verb.equals("version");
  }

  static CompletionStage<?> perform(ObjectCrdts crdts, Map<String, @Nullable Object> command) {
    Conditional<?> crdt = handle(crdts, command);
    String verb = String.valueOf(command.get("do"));
    if (verb.equals("version")) {
      return crdt.getVersionedAsync().thenApply(Versioned::version);
    }
    Batch batch = (Batch) crdts;
    switch (verb) {
      case "requireAbsent" -> batch.requireAbsent(crdt);
      case "requireEqual" -> batch.requireValue(crdt, element(command.get("value")));
      case "requireUnchanged" -> batch.requireUnchanged(crdt, String.valueOf(command.get("value")));
      default -> throw new IllegalArgumentException("unknown condition '" + verb + "'");
    }
    return CompletableFuture.<@Nullable Void>completedFuture(null);
  }

  @SuppressWarnings("unchecked") // the keys of these maps are elements
  private static Conditional<?> handle(Crdts<String> crdts, Map<String, @Nullable Object> command) {
    Object crdt =
        Families.proxy(crdts, String.valueOf(command.get("name")), kind(command.get("type")));
    for (Object each : command.get("at") instanceof List<?> fields ? fields : List.of()) {
      Map<?, ?> field = (Map<?, ?>) each;
      crdt =
          Families.proxy((ORMap<Element>) crdt, element(field.get("key")), kind(field.get("type")));
    }
    return (Conditional<?>) crdt;
  }

  private static CrdtKind kind(@Nullable Object label) {
    return Arrays.stream(CrdtKind.values())
        .filter(kind -> kind.label().equals(label))
        .findFirst()
        .orElseThrow();
  }

  /** Adds the conditions that a command has beside its operations. */
  void guard(Batch batch, Map<String, @Nullable Object> command) {
    if (command.get("once") instanceof Map<?, ?> once) {
      batch.once(String.valueOf(once.get("id")), Duration.ofMillis(whole(once.get("ttlMs"))));
    }
    if (command.containsKey("lock")) {
      batch.requireHeld(lease(command));
    }
  }

  CompletionStage<?> acquire(StatefulObject object, Map<String, @Nullable Object> command) {
    return object
        .getLock(String.valueOf(command.get("lock")))
        .tryAcquireAsync(Duration.ofMillis(whole(command.get("value"))))
        .<@Nullable Long>thenApply(
            acquired -> acquired.map(lease -> keep(leasesOf(command), lease)).orElse(null));
  }

  /** Returns the rank of the lease's token. */
  private static long keep(List<Lease> leases, Lease lease) {
    leases.add(lease);
    return 1 + leases.stream().filter(each -> each.token() < lease.token()).count();
  }

  Lease lease(Map<String, @Nullable Object> command) {
    return leasesOf(command).get((int) whole(command.get("lease")) - 1);
  }

  private List<Lease> leasesOf(Map<String, @Nullable Object> command) {
    return leasesByLock.computeIfAbsent(
        command.get("object") + " " + command.get("lock"), same -> new CopyOnWriteArrayList<>());
  }
}

package io.miso.app.object;

import io.miso.app.terminal.Printable;
import io.miso.app.value.ElementLine;
import io.miso.app.value.ElementWord;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapValue;
import io.miso.sdk.MisoException;
import io.miso.sdk.Page;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.proxy.Families;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints a line for each watched change. Called by one thread at a time. */
final class ChangeLines implements Watcher<CrdtChange> {
  private static final String DELETED = "deleted";

  /**
   * A received value, or the value under the requested keys in it.
   *
   * @param value in the form that {@link TypedPlace#read} returns; empty if it no longer exists
   */
  private record FoundValue(CrdtKind kind, Optional<Object> value) {}

  private final StatefulObject object;
  private final ReadCommand command;
  private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

  /** The last line shown for each name. A map may change without changing the requested key. */
  private final Map<String, String> shown = new HashMap<>();

  /** The entries of each log's last page. */
  private final Map<String, Set<?>> pages = new HashMap<>();

  private final boolean omitsKnownEntries;
  private long left;

  ChangeLines(StatefulObject object, ReadCommand command, long count, boolean omitsKnownEntries) {
    this.omitsKnownEntries = omitsKnownEntries;
    this.object = object;
    this.command = command;
    this.left = count;
  }

  /** Returns a future that completes when all lines are written or the output is closed. */
  CompletableFuture<@Nullable Void> end() {
    return end;
  }

  @Override
  public void changed(CrdtChange change) {
    String name = change.crdt().name();
    @Nullable String asked = command.name();
    if (end.isDone() || (asked != null && !asked.equals(name))) {
      return; // the watch also covers longer names with this prefix
    }
    try {
      FoundValue found = found(change, command.path);
      String line = found.value().map(ValueLines::inOne).orElse(DELETED);
      @Nullable String before = shown.get(name);
      boolean isNews = before == null ? found.value().isPresent() : !line.equals(before);
      if (isNews) {
        shown.put(name, line);
        write(name, omitsKnownEntries ? withoutKnownEntries(name, found) : found);
      }
    } catch (MisoException.LimitExceeded e) {
      if (asked == null) {
        // One value that is too large must not end the watch of the others.
        System.err.println(Printable.of("miso: cannot show '" + name + "': " + e.getMessage()));
      } else {
        end.completeExceptionally(e);
      }
    } catch (RuntimeException e) {
      end.completeExceptionally(e);
    }
  }

  /** Returns the value at the user's path within the change. */
  @SuppressWarnings("unchecked")
  private static FoundValue found(CrdtChange change, PathOptions path) {
    CrdtKind kind =
        FunctionObject.kind(change.crdt().type(), "'" + change.crdt().name() + "'");
    Optional<Object> value =
        change.isDeleted() ? Optional.empty() : Optional.of(Families.value(change, kind));
    if (path.keys.isEmpty()) {
      return new FoundValue(kind, value);
    }
    return value
        .filter(MapValue.class::isInstance)
        .flatMap(map -> inside((MapValue<Element>) map, path.keys, path.type()))
        .orElse(new FoundValue(path.type().orElse(kind), Optional.empty()));
  }

  private static Optional<FoundValue> inside(
      MapValue<Element> map, List<String> keys, Optional<CrdtKind> asked) {
    Element key = ElementWord.of(keys.get(0), Kinds.of(map.keys()));
    if (keys.size() > 1) {
      return inside(map.getORMap(key, ElementType.ELEMENT), keys.subList(1, keys.size()), asked);
    }
    Set<CrdtKind> there = map.types().getOrDefault(key, Set.of()).stream()
        .map(type -> FunctionObject.kind(type, ElementLine.of(key)))
        .collect(Collectors.toSet());
    return FunctionObject.choice(there, asked, ElementLine.of(key))
        .filter(there::contains)
        .map(kind -> new FoundValue(kind, Optional.of(Families.value(map, key, kind))));
  }

  private FoundValue withoutKnownEntries(String name, FoundValue found) {
    Set<?> known = Objects.requireNonNullElse(pages.remove(name), Set.of());
    if (found.kind() != CrdtKind.APPEND_LOG
        || !(found.value().orElse(null) instanceof Page<?> page)) {
      return found;
    }
    pages.put(name, Set.copyOf(page.items()));
    List<?> added =
        page.items().stream().filter(entry -> !known.contains(entry)).toList();
    return new FoundValue(found.kind(), Optional.of(new Page<>(added, page.totalSize())));
  }

  private void write(String name, FoundValue found) {
    String line = found.value().map(ValueLines::inOne).orElse(DELETED);
    boolean isRead = command.output.print(
        () -> List.of(command.name() == null ? Printable.of(name) + "  " + line : line),
        () -> List.of(ValueLines.members(
            object, name, command.path.keys, found.kind(), found.value().orElse(null))));
    left--;
    if (!isRead || left == 0) {
      end.complete(null);
    }
  }

  @Override
  public void complete() {
    if (shown.isEmpty() && !end.isDone()) {
      System.err.println("miso: no value yet; waiting for the first change");
    }
  }

  @Override
  public void untold(MisoException why) {
    end.completeExceptionally(why);
  }

  @Override
  public void ended(MisoException why) {
    end.completeExceptionally(why);
  }
}

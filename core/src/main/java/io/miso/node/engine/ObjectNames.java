package io.miso.node.engine;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.CrdtCommand;
import io.miso.node.engine.replica.NameSlot;
import io.miso.node.engine.table.CrdtHandle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What an object knows of its names, and whether peers were asked about them. */
final class ObjectNames {
  /** One of them. */
  static final class Name {
    final NameSlot slot;
    final ByType handles = new ByType();
    final ByType unwritten = new ByType();
    boolean restored;
    boolean asking;
    private List<CompletableFuture<Void>> waiting = List.of();

    /** Operations that leave a CRDT empty that is empty, until it is known whether it is. */
    private List<Runnable> held = List.of();

    /** Batches that wait until peers were asked about this name and others. */
    int batches;

    private Name(NameSlot slot) {
      this.slot = slot;
    }

    /** Whether nothing is under way under this name, and a copy is all there is. */
    private boolean hasOnly(CrdtHandle copy) {
      return handles.all().size() == 1
          && handles.get(copy.key().type()) == copy
          && unwritten.isEmpty()
          && !asking
          && batches == 0
          && held.isEmpty()
          && waiting.isEmpty();
    }

    private boolean isUnknown() {
      return handles.isEmpty() && unwritten.isEmpty() && !asking && batches == 0;
    }

    int held() {
      return held.size();
    }

    void hold(Runnable operation) {
      held = plus(held, operation);
    }

    /** Names are many, and most have nothing that waits. */
    private static <T> List<T> plus(List<T> before, T one) {
      List<T> all = before.isEmpty() ? new ArrayList<>() : before;
      all.add(one);
      return all;
    }
  }

  /** Copies under one name, of one type each: hardly ever more than one, so they take as little memory as one. */
  static final class ByType {
    private List<CrdtHandle> copies = List.of();

    @Nullable
    CrdtHandle get(CrdtType type) {
      for (CrdtHandle copy : copies) {
        if (copy.key().type() == type) {
          return copy;
        }
      }
      return null;
    }

    void put(CrdtHandle copy) {
      List<CrdtHandle> all = new ArrayList<>(copies);
      all.removeIf(other -> other.key().type() == copy.key().type());
      all.add(copy);
      all.sort(Comparator.comparing(other -> other.key().type()));
      copies = List.copyOf(all);
    }

    void remove(CrdtHandle copy) {
      copies = copies.stream().filter(other -> other != copy).toList();
    }

    boolean isEmpty() {
      return copies.isEmpty();
    }

    List<CrdtHandle> all() {
      return copies;
    }

    void clear() {
      copies = List.of();
    }
  }

  private static final String WHOLE_OBJECT = "";

  private Map<String, Name> names = new HashMap<>();
  private int mostNames;
  private final Consumer<String> askPeers;
  private final Function<String, List<CrdtHandle>> aside;
  private int asked;

  /**
   * Nothing is known.
   *
   * @param askPeers has peers asked about a name, or about the whole object where that is empty; it ends with {@link #answered}
   * @param aside has copies under a name in memory again that were on disk alone
   */
  ObjectNames(Consumer<String> askPeers, Function<String, List<CrdtHandle>> aside) {
    this.askPeers = askPeers;
    this.aside = aside;
  }

  Name get(String text) {
    Name known = names.get(text);
    if (known == null) {
      List<CrdtHandle> back = text.equals(WHOLE_OBJECT) ? List.of() : aside.apply(text);
      known = new Name(back.isEmpty() ? new NameSlot() : back.get(0).slot());
      back.forEach(known.handles::put);
      known.restored =
          !back.isEmpty() && back.stream().allMatch(copy -> copy.published().restored());
      names.put(text, known);
    }
    return known;
  }

  /** Forgets a name of which a copy on disk is all there is; false where something else is known, or under way. */
  boolean leave(CrdtHandle copy, Predicate<Boolean> putAside) {
    Name name = names.get(copy.key().name());
    boolean leaves = name != null && name.hasOnly(copy) && putAside.test(name.restored);
    if (leaves) {
      mostNames = Math.max(mostNames, names.size());
      names.remove(copy.key().name());
      if (names.size() < mostNames / 16) {
        // The table of a map never shrinks.
        names = new HashMap<>(names);
        mostNames = 0;
      }
    }
    return leaves;
  }

  /** Names that were only asked for would add up. */
  void forgetUnknown(String text) {
    Name name = names.get(text);
    if (name != null && name.isUnknown() && !text.equals(WHOLE_OBJECT)) {
      names.remove(text);
    }
  }

  Stream<CrdtHandle> copies() {
    return names.values().stream().flatMap(name -> name.handles.all().stream());
  }

  /** About how many peers are being asked. */
  int asked() {
    return asked;
  }

  void ask(String text) {
    Name name = get(text);
    if (!name.asking) {
      name.asking = true;
      asked++;
      askPeers.accept(text);
    }
  }

  /** Spares a name the asking, and a read its actor, where there is nobody to ask. */
  void restoreIf(String text, BooleanSupplier isNobodyToAsk) {
    Name name = get(text);
    if (!name.restored && !name.asking && isNobodyToAsk.getAsBoolean()) {
      answered(text).forEach(Runnable::run);
    }
  }

  /** Completes once peers were asked, in the thread of the object. */
  CompletableFuture<Void> restored(String text) {
    Name name = get(text);
    if (name.restored) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> restored = new CompletableFuture<>();
    name.waiting = Name.plus(name.waiting, restored);
    ask(text);
    return restored;
  }

  /** Peers were asked; answers what may go on. */
  List<Runnable> answered(String text) {
    List<Runnable> held = new ArrayList<>();
    List<CompletableFuture<Void>> waiting = new ArrayList<>();
    Name answered = get(text);
    if (text.equals(WHOLE_OBJECT)) {
      names.values().forEach(name -> restore(name, held, waiting));
    }
    restore(answered, held, waiting);
    waiting.forEach(each -> each.complete(null));
    return held;
  }

  /** What is held may grow old: peers have to be asked again. */
  void unrestore() {
    for (Name name : names.values()) {
      name.restored = false;
      name.unwritten.clear();
      name.handles.all().forEach(handle -> {
        if (!handle.tell(new CrdtCommand.Unrestore())) {
          handle.restored(false);
        }
      });
    }
    names.values().removeIf(Name::isUnknown);
  }

  private void restore(Name name, List<Runnable> held, List<CompletableFuture<Void>> waiting) {
    name.restored = true;
    asked -= name.asking ? 1 : 0;
    name.asking = false;
    name.handles.all().forEach(handle -> {
      if (!handle.tell(new CrdtCommand.Restored())) {
        handle.restored(true);
      }
    });
    waiting.addAll(name.waiting);
    name.waiting = List.of();
    held.addAll(name.held);
    name.held = List.of();
  }
}

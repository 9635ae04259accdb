package io.miso.app.value;

import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.sdk.CrdtFlag;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSet;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.Crdts;
import io.miso.sdk.Document;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Expiring;
import io.miso.sdk.HyperLogLog;
import io.miso.sdk.MVRegister;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Page;
import io.miso.sdk.Paged;
import io.miso.sdk.SingleValueRegister;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.CrdtKind.Trait;
import io.miso.sdk.binding.proxy.Families;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A value of a known type, in an object or in a map.
 *
 * @param label for messages
 */
public record TypedPlace<K>(Crdts<K> around, K key, CrdtKind kind, String label) {

  /**
   * Reads the value: a {@code Long}, a {@code Boolean}, a {@code Set} of elements for a set or a
   * multi-value register, an {@code Optional} element for any other register or a document, a
   * {@code MapValue}, or one {@code Page} of a sorted set, list or log.
   */
  public Object read() {
    return awaited(readAsync());
  }

  /** Like {@link #read}, without waiting. */
  public CompletionStage<?> readAsync() {
    requirePossible();
    return Families.read(around, key, kind);
  }

  /** Returns true if the value has an order, and can be read with {@link #scan}. */
  public boolean isScannable() {
    return switch (kind.family()) {
      case SET, SORTED_SET, LIST, LOG -> true;
      case COUNTER, FLAG, REGISTER, MULTI_VALUE_REGISTER, MAP, HYPER_LOG_LOG, DOCUMENT -> false;
    };
  }

  /** Reads up to {@code limit} items, in as many requests as that takes. */
  public Page<?> scan(boolean reverse, int limit) {
    return switch (kind.family()) {
      case SET ->
        page(
            (reverse ? set().scan().reverse() : set().scan()).limit(limit),
            set().size());
      case SORTED_SET ->
        page(
            (reverse ? sortedSet().scan().reverse() : sortedSet().scan()).limit(limit),
            sortedSet().size());
      case LIST ->
        page(
            (reverse ? list().scan().reverse() : list().scan()).limit(limit),
            list().size());
      case LOG ->
        page(
            (reverse ? log(0).scan().reverse() : log(0).scan()).limit(limit),
            log(0).size());
      case COUNTER, FLAG, REGISTER, MULTI_VALUE_REGISTER, MAP, HYPER_LOG_LOG, DOCUMENT ->
        throw isNot("a set, a sorted set, a list or a log");
    };
  }

  private static <T> Page<T> page(Paged<T> scan, int size) {
    List<T> items = scan.stream().toList();
    return new Page<>(items, Math.max(size, items.size()));
  }

  /**
   * Returns the proxy that sets and reads the expiry time.
   *
   * @throws UserFailure if the type cannot expire
   */
  public Expiring expiring() {
    if (kind.has(Trait.NO_EXPIRY)) {
      throw new UserFailure(label + " is a " + kind.label() + ", which cannot expire");
    }
    return proxy(kind.family());
  }

  /** Returns the kinds of the present elements or keys, which a new one should match. */
  public Kinds kinds() {
    return switch (kind.family()) {
      case SET -> Kinds.of(set().getValue());
      case MULTI_VALUE_REGISTER -> Kinds.of(multiValueRegister().getValue());
      case REGISTER -> Kinds.of(register().getValue().stream().toList());
      case DOCUMENT -> Kinds.ANY;
      case MAP -> Kinds.of(map().keys());
      case LIST, LOG -> CollectionLines.kinds((Page<?>) read());
      case SORTED_SET, HYPER_LOG_LOG -> Kinds.TEXT_ALONE;
      case COUNTER, FLAG -> throw isNot("a type with elements");
    };
  }

  /** Adds to a counter. A negative amount subtracts. */
  public long add(long amount) {
    if (kind.has(Trait.MONOTONIC) && amount < 0) {
      throw new UserFailure(label + " is a " + kind.label() + ", which cannot decrease");
    }
    return awaited(addAsync(amount));
  }

  /** Like {@link #add(long)}, without waiting. */
  public CompletionStage<Long> addAsync(long amount) {
    PNCounter counter = proxy(Family.COUNTER);
    return amount > 0 || kind.has(Trait.MONOTONIC)
        ? counter.addAsync(amount)
        : counter.subtractAsync(-amount);
  }

  public void add(Element element) {
    set().add(element);
  }

  /**
   * Removes a set's element or a map's key, and returns whether that had an effect. It always has
   * in an RWSet, which stores every removal.
   */
  public boolean remove(Element element) {
    if (kind.family() == Family.SORTED_SET) {
      return sortedSet().remove(element);
    }
    boolean there = kind.family() == Family.MAP
        ? map().contains(element)
        : kind.has(Trait.STORES_REMOVALS) || set().contains(element);
    awaited(removeAsync(element));
    return there;
  }

  /** Like {@link #remove}, without waiting. */
  public CompletionStage<?> removeAsync(Element element) {
    if (kind.family() == Family.MAP) {
      return map().removeAsync(element);
    }
    ORSet<Element> set = proxy(Family.SET);
    return set.removeAsync(element);
  }

  public CompletionStage<?> assignAsync(Element value) {
    if (kind.family() == Family.DOCUMENT) {
      return document().setAsync(value);
    }
    return kind.family() == Family.MULTI_VALUE_REGISTER
        ? multiValueRegister().assignAsync(value)
        : register().assignAsync(value);
  }

  public void assign(Element value) {
    awaited(assignAsync(value));
  }

  public void assign(boolean value) {
    flag().assign(value);
  }

  /** Waits for a call, which has its own deadline. */
  public static <T extends @Nullable Object> T awaited(CompletionStage<T> asked) {
    try {
      return asked.toCompletableFuture().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof MisoException failure) {
        throw failure;
      }
      throw e;
    }
  }

  public CrdtFlag flag() {
    return proxy(Family.FLAG);
  }

  public CrdtSet<Element> set() {
    return proxy(Family.SET);
  }

  public ORMap<Element> map() {
    return proxy(Family.MAP);
  }

  public CrdtSortedSet<Element> sortedSet() {
    return proxy(Family.SORTED_SET);
  }

  public CrdtList<Element> list() {
    return proxy(Family.LIST);
  }

  /** Returns the proxy of a log, which has no cap if {@code maxLength} is 0. */
  public CrdtLog<Element> log(int maxLength) {
    requirePossible();
    return ((ObjectCrdts) around).getLog(String.valueOf(key), maxLength, ElementType.ELEMENT);
  }

  public HyperLogLog<Element> hyperLogLog() {
    return proxy(Family.HYPER_LOG_LOG);
  }

  public Document<Element> document() {
    return proxy(Family.DOCUMENT);
  }

  /** Removes and returns some element of an ORSet or RWSet. */
  public Optional<Element> pop() {
    ORSet<Element> set = proxy(Family.SET);
    return set.pop();
  }

  /** Assigns a register that has no value on this node. Returns true if it did. */
  public boolean assignIfAbsent(Element value) {
    return kind.family() == Family.MULTI_VALUE_REGISTER
        ? multiValueRegister().assignIfAbsent(value)
        : register().assignIfAbsent(value);
  }

  private SingleValueRegister<Element> register() {
    return proxy(Family.REGISTER);
  }

  private MVRegister<Element> multiValueRegister() {
    return proxy(Family.MULTI_VALUE_REGISTER);
  }

  /** Returns the proxy. It implements the interfaces of all types in its family; the node refuses what the type lacks. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private <P> P proxy(Family expected) {
    if (kind.family() != expected) {
      throw isNot("a " + expected.name().toLowerCase(Locale.ROOT).replace("_", " "));
    }
    requirePossible();
    return (P) Families.proxy(around, key, kind);
  }

  private void requirePossible() {
    if (kind.has(Trait.NOT_IN_MAPS) && !(around instanceof ObjectCrdts)) {
      throw new Misuse("a map cannot hold a " + kind.label());
    }
  }

  private IllegalStateException isNot(String expected) {
    return new IllegalStateException(
        label + " has type " + kind.label() + "; expected " + expected);
  }
}

package io.miso.app.value;

import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtFlag;
import io.miso.sdk.CrdtSet;
import io.miso.sdk.Crdts;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Expiring;
import io.miso.sdk.MisoException;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.SingleValueRegister;
import io.miso.sdk.binding.CrdtKind;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A value of a known type, in an object or in a map.
 *
 * @param label for messages
 */
public record TypedPlace<K>(Crdts<K> around, K key, CrdtKind kind, String label) {
  private static final ElementType<Element> ANY = ElementType.ELEMENT;

  /**
   * What is there: a {@code Long}, a {@code Boolean}, a {@code Set} of elements for a set and for a register that keeps several values, an optional one for any other
   * register, a {@code MapValue} for a map.
   */
  public Object read() {
    return awaited(readAsync());
  }

  /** The same without waiting. */
  public CompletionStage<?> readAsync() {
    return switch (kind) {
      case GCOUNTER -> around.getGCounter(key).getValueAsync();
      case PNCOUNTER -> around.getPNCounter(key).getValueAsync();
      case BOUNDED_COUNTER -> bounded().getValueAsync();
      case EW_FLAG, DW_FLAG -> flag().getValueAsync();
      case GSET, OR_SET, RW_SET -> set().getValueAsync();
      case MV_REGISTER -> around.getMVRegister(key, ANY).getValueAsync();
      case LWW_REGISTER, MAX_REGISTER, MIN_REGISTER -> register().getValueAsync();
      case OR_MAP -> around.getORMap(key, ANY).getValueAsync();
    };
  }

  /**
   * What is there, to set or ask when it expires.
   *
   * @throws UserFailure where it is a BoundedCounter
   */
  public Expiring expiring() {
    Object value = switch (kind) {
      case GCOUNTER -> around.getGCounter(key);
      case PNCOUNTER -> around.getPNCounter(key);
      case BOUNDED_COUNTER ->
        throw new UserFailure(label + " is a BoundedCounter, which cannot expire");
      case EW_FLAG, DW_FLAG -> flag();
      case GSET, OR_SET, RW_SET -> set();
      case MV_REGISTER -> around.getMVRegister(key, ANY);
      case LWW_REGISTER, MAX_REGISTER, MIN_REGISTER -> register();
      case OR_MAP -> around.getORMap(key, ANY);
    };
    return (Expiring) value; // the type of a map alone does not say that it is one
  }

  /** The elements of a set or register, among which a new one is to be. */
  public Kinds kinds() {
    return switch (kind) {
      case GSET, OR_SET, RW_SET -> Kinds.of(set().getValue());
      case MV_REGISTER -> Kinds.of(around.getMVRegister(key, ANY).getValue());
      case OR_MAP -> Kinds.of(around.getORMap(key, ANY).keys());
      case LWW_REGISTER, MAX_REGISTER, MIN_REGISTER ->
        Kinds.of(register().getValue().stream().toList());
      default -> throw isNot("a set, a register or a map");
    };
  }

  /** Adds to a counter; below 0 subtracts. */
  public long add(long amount) {
    if (kind == CrdtKind.GCOUNTER && amount < 0) {
      throw new UserFailure(label + " is a GCounter, which cannot decrease");
    }
    return awaited(addAsync(amount));
  }

  /** The same without waiting. */
  public CompletionStage<Long> addAsync(long amount) {
    return switch (kind) {
      case GCOUNTER -> around.getGCounter(key).addAsync(amount);
      case BOUNDED_COUNTER ->
        amount > 0 ? bounded().addAsync(amount) : bounded().subtractAsync(-amount);
      case PNCOUNTER ->
        amount > 0
            ? around.getPNCounter(key).addAsync(amount)
            : around.getPNCounter(key).subtractAsync(-amount);
      default -> throw isNot("a counter");
    };
  }

  public void add(Element element) {
    set().add(element);
  }

  /** Removes from a set, or what is under a key of a map; answers whether that did anything. An RWSet keeps every removal. */
  public boolean remove(Element element) {
    boolean there = switch (kind) {
      case OR_MAP -> around.getORMap(key, ANY).contains(element);
      case RW_SET -> true;
      default -> set().contains(element);
    };
    awaited(removeAsync(element));
    return there;
  }

  /** Removes from a set, or what is under a key of a map, without waiting. */
  public CompletionStage<?> removeAsync(Element element) {
    return switch (kind) {
      case OR_MAP -> around.getORMap(key, ANY).removeAsync(element);
      case RW_SET -> around.getRWSet(key, ANY).removeAsync(element);
      case OR_SET -> around.getORSet(key, ANY).removeAsync(element);
      default -> throw isNot("an ORSet, an RWSet or a map");
    };
  }

  public CompletionStage<?> assignAsync(Element value) {
    return kind == CrdtKind.MV_REGISTER
        ? around.getMVRegister(key, ANY).assignAsync(value)
        : register().assignAsync(value);
  }

  public void assign(Element value) {
    awaited(assignAsync(value));
  }

  public void assign(boolean value) {
    flag().assign(value);
  }

  /** Waits for what was asked, which has a deadline. */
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

  private BoundedCounter bounded() {
    if (around instanceof ObjectCrdts object && key instanceof String name) {
      return object.getBoundedCounter(name);
    }
    throw new Misuse("a map cannot hold a BoundedCounter");
  }

  public CrdtFlag flag() {
    return switch (kind) {
      case DW_FLAG -> around.getDWFlag(key);
      case EW_FLAG -> around.getEWFlag(key);
      default -> throw isNot("a flag");
    };
  }

  public CrdtSet<Element> set() {
    return switch (kind) {
      case GSET -> around.getGSet(key, ANY);
      case RW_SET -> around.getRWSet(key, ANY);
      case OR_SET -> around.getORSet(key, ANY);
      default -> throw isNot("a set");
    };
  }

  private SingleValueRegister<Element> register() {
    return switch (kind) {
      case MAX_REGISTER -> around.getMaxRegister(key, ANY);
      case MIN_REGISTER -> around.getMinRegister(key, ANY);
      case LWW_REGISTER -> around.getLWWRegister(key, ANY);
      default -> throw isNot("a single-value register");
    };
  }

  private IllegalStateException isNot(String expected) {
    return new IllegalStateException(
        label + " has type " + kind.label() + "; expected " + expected);
  }
}

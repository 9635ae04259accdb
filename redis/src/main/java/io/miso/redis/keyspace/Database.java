package io.miso.redis.keyspace;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.DatabaseFigures;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.types.Edit;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.Names;
import io.miso.redis.resp.RedisException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One Redis database within a transaction. States are immutable, so a state that was read does not show later changes. The methods let the exceptions
 * of {@link DatabaseTransaction} pass.
 */
public final class Database {

  /** Learns of each change when it is made, which is before the commit. */
  public interface Observer {

    /** Reports a change to the content or the expiry time of a key. */
    void changed(ObjectKey database, Key key, boolean isNew);

    /** Reports that a key was looked up. A command can look up the same key several times. */
    default void read(ObjectKey database, Key key, boolean exists) {}

    /** Reports that a command deletes all keys of a database, within the transaction or after it. */
    default void flushed() {}
  }

  /** The expiry time of a key without a TTL. */
  public static final long NEVER = Deadlines.NEVER;

  /** Redis's own limit. */
  private static final int MAX_STRING_BYTES = 512 * 1024 * 1024;

  private final DatabaseTransaction transaction;
  private final ObjectKey object;
  private final Names names;
  private final Observer observer;

  public Database(
      DatabaseTransaction transaction, ObjectKey object, Names names, Observer observer) {
    this.transaction = transaction;
    this.object = object;
    this.names = names;
    this.observer = observer;
  }

  public ObjectKey object() {
    return object;
  }

  public int index() {
    return object.databaseIndex();
  }

  /** Returns the time of the transaction as Unix time in milliseconds. */
  public long nowMs() {
    return transaction.nowMs();
  }

  /** See {@link DatabaseTransaction#repeatableNowMs}. */
  public long repeatableNowMs() {
    return transaction.repeatableNowMs();
  }

  /** Returns a new timestamp for the {@code clock} parameter of a mutator. */
  public long stamp() {
    return transaction.nextStamp();
  }

  /** Returns true if this node knows of a peer that has the function, connected or not. */
  public boolean hasPeers() {
    return transaction.hasPeers(object);
  }

  /** Fails the command if any part of the database is read-only in this site. */
  public void requireWritable() {
    transaction.requireWritable(object);
  }

  /** Returns the maximum size of a string, field value or element in bytes. */
  public int maxValueBytes() {
    return (int) Math.min(transaction.maxValueBytes(), MAX_STRING_BYTES);
  }

  /** Returns the maximum length of a key in bytes. */
  public int maxKeyBytes() {
    return names.mostBytes();
  }

  /** Cancels a command's flag {@code BLIND}, for options that make the write depend on the earlier value. Call this before any other access. */
  public void requireFetch() {
    transaction.expect(true, false);
  }

  /** Declares that a write command only renews a TTL, so that a string that this node has just assigned needs no fetch. Call this before any other access. */
  public void expectRenewal() {
    transaction.expectRenewal();
  }

  /** Like {@link #expectRenewal}, for a command that returns no value, so that no key that exists here needs a fetch. */
  public void expectOnlyTtl() {
    transaction.expectOnlyTtl();
  }

  /** Loads or fetches several keys at the same time. Use this before a loop over keys that are not arguments of the command. */
  public void prepare(List<Key> keys) {
    transaction.prepare(object, validNames(keys));
  }

  /** Like {@link #prepare}, for a run that has to wait anyway. */
  public void request(List<Key> keys) {
    var unused = transaction.request(object, validNames(keys));
  }

  private List<String> validNames(List<Key> keys) {
    return keys.stream().filter(this::isValid).map(Key::name).toList();
  }

  /** Returns the value of a key, whatever its type, or null if the key does not exist. */
  public @Nullable Crdt<?> find(Key key) {
    Crdt<?> state = isValid(key) ? transaction.read(object, key.name()) : null;
    observer.read(object, key, state != null);
    return state;
  }

  public boolean exists(Key key) {
    return find(key) != null;
  }

  /**
   * Returns the value of a key, or the empty state if the key does not exist.
   *
   * @param empty the empty state of the expected type
   * @throws RedisException if the key has another type
   */
  @SuppressWarnings("unchecked") // each type has one class
  public <S extends Crdt<S>> S get(Key key, S empty) {
    Crdt<?> state = find(key);
    if (state != null && state.type() != empty.type()) {
      throw RedisException.wrongType();
    }
    return state == null ? empty : (S) state;
  }

  /**
   * Changes or creates a value, and returns the result. The key keeps its TTL. If the value becomes empty, the key is deleted.
   *
   * @param empty the empty state of the expected type
   * @throws RedisException if the key has another type
   */
  public <S extends Crdt<S>> S edit(Key key, S empty, Edit<S> edit) {
    return editCurrent(key, get(key, empty), edit);
  }

  /**
   * Like {@link #edit}, but saves a lookup.
   *
   * @param current the key's value, or the empty state if the key does not exist
   */
  @SuppressWarnings("unchecked") // each type has one class
  public <S extends Crdt<S>> S editCurrent(Key key, S current, Edit<S> edit) {
    requireValid(key);
    return (S) changed(key, current, transaction.edit(object, key.name(), current.type(), edit));
  }

  /** Removes elements of a key that has them. A large removal runs on a worker, and the command then starts over. */
  public void remove(Key key, Crdt<?> current, RangeRemoval removal) {
    changed(key, current, transaction.remove(object, key.name(), current.type(), removal, null));
  }

  /** Like {@link #remove}, with an edit of the result. If that edit fails, nothing is removed. */
  @SuppressWarnings("unchecked") // each type has one class
  public <S extends Crdt<S>> S removeAndEdit(
      Key key, S current, RangeRemoval removal, Edit<S> edit) {
    return (S) changed(
        key, current, transaction.remove(object, key.name(), current.type(), removal, edit));
  }

  /** Repeats a write that an existing value already shows, so that it survives a concurrent removal. The observer sees no change. */
  public Crdt<?> repeat(Key key, CrdtType type, Update update) {
    return transaction.update(object, key.name(), type, update);
  }

  /** Like {@link #repeat(Key, CrdtType, Update)}, with an edit of the key's current value. */
  @SuppressWarnings("unchecked") // each type has one class
  public <S extends Crdt<S>> S repeat(Key key, S current, Edit<S> edit) {
    return (S) transaction.edit(object, key.name(), current.type(), edit);
  }

  /** Like {@link #edit}, with an update as an SDK would make it. The key must have this type, or not exist. */
  public Crdt<?> update(Key key, CrdtType type, Update update) {
    requireValid(key);
    Crdt<?> before = find(key);
    return changed(
        key,
        before == null ? type.empty() : before,
        transaction.update(object, key.name(), type, update));
  }

  private Crdt<?> changed(Key key, Crdt<?> before, Crdt<?> after) {
    if (!after.equals(before) && (before.isLive() || after.isLive())) {
      observer.changed(object, key, !before.isLive());
    }
    return after;
  }

  /** Deletes a key with its TTL and any hidden values of other types. Returns true if the key existed. */
  public boolean delete(Key key) {
    boolean existed = isValid(key) && transaction.delete(object, key.name());
    if (existed) {
      observer.changed(object, key, false);
    }
    return existed;
  }

  /** Returns the expiry time as Unix time in milliseconds, or {@link #NEVER} if the key has no TTL or does not exist. */
  public long expiryTime(Key key) {
    Crdt<?> state = find(key);
    return state == null ? NEVER : state.endMs();
  }

  /**
   * Sets the expiry time of a key, if it exists. A time that has passed deletes the key. {@link #NEVER} removes the TTL, and is replicated even if
   * this node knows of none, so that it wins over a concurrent TTL.
   */
  public void expireAt(Key key, long timeMs) {
    Crdt<?> state = find(key);
    if (state == null) {
      return;
    }
    if (timeMs <= nowMs()) {
      delete(key);
    } else if (timeMs != NEVER || state.endMs() != NEVER) {
      update(key, state.type(), new Update.Expire(timeMs, false));
    } else if (state.type() != CrdtType.BOUNDED_COUNTER) {
      repeat(key, state.type(), new Update.Expire(NEVER, false));
    }
  }

  /** Gives a key its earlier expiry time back, if a command that keeps the TTL had to recreate the value. */
  public void keepExpiry(Key key, long timeMs) {
    if (expiryTime(key) != timeMs) {
      expireAt(key, timeMs);
    }
  }

  /** Tells the observer that the command is a flush. */
  public void reportFlush() {
    observer.flushed();
  }

  /** Returns the number of keys in constant time. */
  public int size() {
    return transaction.size(object);
  }

  /** Returns figures about the committed keys. */
  public DatabaseFigures figures() {
    return transaction.figures(object);
  }

  /** Returns all keys in no particular order. */
  public List<Key> keys() {
    return transaction.names(object).stream().map(Key::new).toList();
  }

  /** Returns one page of the committed keys; see {@link DatabaseTransaction#page}. */
  public NamePage page(String prefix, String cursor, int limit) {
    return transaction.page(object, prefix, cursor, limit);
  }

  /** A key that is too long cannot exist. The length check comes first, because {@link Names#faultOf} counts a rejection. */
  private boolean isValid(Key key) {
    return key.name().length() <= names.mostBytes();
  }

  /** Throws the error that a write to an invalid key would throw. A command with several writes calls this first. */
  public void requireValid(Key key) {
    Optional<String> fault = names.faultOf(key.name());
    if (fault.isPresent()) {
      throw new RedisException("ERR the key " + fault.get());
    }
  }
}

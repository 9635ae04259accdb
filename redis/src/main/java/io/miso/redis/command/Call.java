package io.miso.redis.command;

import io.miso.crdt.Value;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One execution of a command: its arguments, and the server as the command sees it. The dispatcher has checked the arity. */
public interface Call {

  Command command();

  /** Returns the arguments, starting with the command's name. The caller must not modify them. */
  byte[][] args();

  Client client();

  /** Returns 2 or 3. */
  int protocol();

  /** Returns the selected database. */
  Database db();

  /** Returns a database of the client's function. The index must be valid. */
  Database db(int index);

  /** Returns the object that stores the function's Lua libraries. Clients cannot select it, and it raises no events. */
  Database libraries();

  /** Returns the command that a request names, or null. The arity is not checked. */
  @Nullable
  Command find(byte[][] request);

  /** Returns true if the client has the permission for a command. */
  boolean isAllowed(Command other);

  /** Raises a keyspace event after the commit. */
  void notify(Database db, EventClass type, String event, Key key);

  /** Runs an action once the transaction has committed. It does not run if the transaction is discarded. */
  void afterCommit(Runnable action);

  /** Notes the end of a list to which the elements of the reply can be requeued. */
  default void poppedFromList(Key key, boolean isLast, int count) {}

  /**
   * Announces memory that the client will {@linkplain Client#retain retain} after the commit.
   *
   * @throws DiscardedException if the client would hold too much
   */
  void reserve(long bytes);

  /** Returns a new limit for the temporary memory of this command. */
  WorkingMemory workingMemory();

  /** Returns the one instance of a class that all commands in this run of the transaction share. The first call creates it. */
  <T> T attachment(Class<T> type, Supplier<T> factory);

  /** Returns true inside {@code MULTI} or a script, where a command can neither block nor be deferred. */
  boolean isNested();

  /** Returns true if a script has called this command. */
  boolean isInScript();

  /**
   * Blocks the client. The handler must return the result, and must not have written if it {@link #isUnblocking}. The command runs again after each change to one of the keys,
   * until it no longer blocks; its deadline stays that of the first run. If the call {@link #isNested}, this returns {@code onTimeout}.
   *
   * @param timeoutMs 0 for no timeout
   * @param retryArgs the arguments of the later runs, usually {@link #args}
   */
  Reply block(List<Key> keys, long timeoutMs, Reply onTimeout, byte[][] retryArgs);

  /** Returns true if this run follows a {@link #block}. */
  boolean isUnblocking();

  /**
   * Starts work after the commit, and makes the client wait for its reply. The handler must return the result. The call must not be
   * {@linkplain #isNested nested}.
   */
  Reply defer(Supplier<CompletionStage<Reply>> work);

  /**
   * Starts a script's series of commands in this transaction. The series has its own selected database.
   *
   * @param readOnly true to refuse commands that write
   */
  Invoker invoker(boolean readOnly);

  /** Executes the commands of a script. */
  interface Invoker {

    /** Returns the reply, which is a {@link Reply.Failure} for an error or a command that scripts cannot call. The engine's exceptions pass through. */
    Reply invoke(byte[][] args, int protocol);
  }

  default int size() {
    return args().length;
  }

  default byte[] arg(int index) {
    return args()[index];
  }

  default Key key(int index) {
    return Key.of(arg(index));
  }

  /** Returns the keys from one position up to, but not including, another. */
  default List<Key> keys(int from, int until) {
    return IntStream.range(from, until).mapToObj(this::key).toList();
  }

  default Value value(int index) {
    return Values.of(arg(index));
  }

  /** Returns an argument with one character per byte. */
  default String text(int index) {
    return new String(arg(index), StandardCharsets.ISO_8859_1);
  }

  /** Returns an argument in lower case, to compare it with keywords. */
  default String option(int index) {
    return text(index).toLowerCase(Locale.ROOT);
  }

  default long integer(int index) {
    return Numbers.parseLong(arg(index)).orElseThrow(RedisException::notInteger);
  }

  /** Returns an integer within inclusive bounds, or throws an error with the given text. */
  default long integer(int index, long min, long max, String error) {
    long value = Numbers.parseLong(arg(index)).orElseThrow(() -> new RedisException(error));
    if (value < min || value > max) {
      throw new RedisException(error);
    }
    return value;
  }

  /** Returns an integer other than {@link Long#MIN_VALUE}, for an argument whose sign is an option. */
  default long negatableInteger(int index) {
    long value = integer(index);
    if (value == Long.MIN_VALUE) {
      throw new RedisException("ERR value is out of range, value must between " + -Long.MAX_VALUE
          + " and " + Long.MAX_VALUE);
    }
    return value;
  }

  default double real(int index) {
    double value = Numbers.parseDouble(arg(index));
    if (Double.isNaN(value)) {
      throw RedisException.notFloat();
    }
    return value;
  }

  /** Raises a keyspace event in the selected database after the commit. */
  default void notify(EventClass type, String event, Key key) {
    notify(db(), type, event, key);
  }

  /** Raises the event for a removal from a collection, and then {@code del} if the collection has become empty. */
  default void notifyRemoval(EventClass type, String event, Key key) {
    notify(type, event, key);
    if (!db().exists(key)) {
      notify(EventClass.GENERIC, "del", key);
    }
  }
}

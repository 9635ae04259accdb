package io.miso.redis.server;

import io.miso.crdt.TooLargeException;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One command within a {@link Run}: the client's own, or one inside {@code EXEC} or a script. */
final class Invocation implements Call {

  /** Stands for the reply of a command that blocks or is deferred. */
  private static final Reply LATER = new Reply.Several(List.of());

  /** A command with at most this many arguments fits into any heap. */
  private static final int FEW_ARGUMENTS = 1024;

  private final Run run;
  private final Command command;
  private final byte[][] args;
  private final int protocol;
  private final boolean isNested;
  private boolean isInScript;
  private int selected;

  Invocation(
      Run run, Command command, byte[][] args, int protocol, int selected, boolean isNested) {
    this.run = run;
    this.command = command;
    this.args = args;
    this.protocol = protocol;
    this.selected = selected;
    this.isNested = isNested;
  }

  /** Returns the invocation behind a call, for the commands of this package. */
  static Invocation of(Call call) {
    return (Invocation) call;
  }

  Session session() {
    return run.session;
  }

  Server server() {
    return run.server;
  }

  int selected() {
    return selected;
  }

  void select(int index) {
    selected = index;
  }

  /** Applies {@code CLIENT CACHING} to the rest of the transaction. */
  void setCaching() {
    run.isCaching = true;
  }

  /** Shows this command to the monitors. {@code EXEC} calls this itself, because it appears after its commands. */
  void monitor() {
    run.monitor(this);
  }

  /** Runs the handler. The engine's exceptions pass through. */
  Reply execute() {
    long maxArguments = args.length <= FEW_ARGUMENTS
        ? FEW_ARGUMENTS
        : workingMemory().fittingArguments(args.length);
    if (args.length > maxArguments) {
      throw DiscardedException.of(
          run.session.queue != null,
          "the command has more than " + maxArguments
              + " arguments, which is the limit for this node's free heap. Split it, or give the node more memory");
    }
    run.expect(command);
    KeySpec keys = command.keys();
    if (args.length > 2 && (keys.first() != keys.last() || keys.movable() != null)) {
      prepare(keys.positions(args));
    }
    if (!command.name().equals("exec")) {
      monitor();
    }
    try {
      Reply reply = command.handler().run(this);
      run.server.unsafeUses.executed(this, reply);
      return reply;
    } catch (RedisException e) {
      return e.reply();
    } catch (TooLargeException e) {
      // The command may have written already.
      throw DiscardedException.of(run.session.queue != null, String.valueOf(e.getMessage()));
    }
  }

  private void prepare(List<Integer> positions) {
    if (positions.size() > 1 && !command.has(Flag.PUBSUB)) {
      List<Key> keys = new ArrayList<>(positions.size());
      positions.forEach(position -> keys.add(key(position)));
      db().prepare(keys);
    }
  }

  /** Starts to load or fetch the keys of a command for the next run, because this one has to wait anyway. It follows {@code SELECT}. */
  void request(Command later, byte[][] laterArgs) {
    if (later.name().equals("select")) {
      long index = Numbers.parseLong(laterArgs[1]).orElse(-1);
      selected = index >= 0 && index < ObjectKey.DATABASES ? (int) index : selected;
    } else if (!later.has(Flag.PUBSUB) && laterArgs.length <= WorkingMemory.MAX_ARGUMENTS) {
      // Options such as NX make a blind write wait for a fetch, and only its handler knows them.
      run.transaction.expect(
          later.has(Flag.WRITE), later.has(Flag.BLIND) && !run.transaction.keepsRestarting());
      db().request(later.keys().positions(laterArgs).stream()
          .map(position -> Key.of(laterArgs[position]))
          .toList());
    }
  }

  /** Executes a command inside this one. A change of the selected database carries over to this invocation. */
  Reply executeNested(CommandIndex.Entry entry, byte[][] nestedArgs, int nestedProtocol) {
    Invocation nested =
        new Invocation(run, entry.command(), nestedArgs, nestedProtocol, selected, true);
    nested.isInScript = isInScript;
    Reply reply = nested.execute();
    selected = nested.selected;
    run.expect(command);
    run.countAfterCommit(entry, reply);
    return reply;
  }

  @Override
  public Command command() {
    return command;
  }

  @Override
  public byte[][] args() {
    return args;
  }

  @Override
  public Client client() {
    return run.session;
  }

  @Override
  public int protocol() {
    return protocol;
  }

  @Override
  public Database db() {
    return run.database(selected);
  }

  @Override
  public Database db(int index) {
    return run.database(index);
  }

  @Override
  public Database libraries() {
    ObjectKey object = ObjectKey.libraries(run.session.function());
    return new Database(run.transaction, object, run.server.names, (database, key, isNew) -> {});
  }

  @Override
  public @Nullable Command find(byte[][] request) {
    CommandIndex.Entry entry = run.server.dispatcher.index().find(request);
    return entry == null ? null : entry.command();
  }

  @Override
  public boolean isAllowed(Command other) {
    return Dispatcher.checkPermission(run.session, other) == null;
  }

  @Override
  public void notify(Database db, EventClass type, String event, Key key) {
    run.raise(db.object(), type, event, key);
  }

  @Override
  public void poppedFromList(Key key, boolean isLast, int count) {
    run.popped = new PopRecord.Source(selected, key, isLast, count);
  }

  @Override
  public void afterCommit(Runnable action) {
    run.afterCommit(action);
  }

  @Override
  public void reserve(long bytes) {
    run.reserveRetained(bytes);
  }

  @Override
  public WorkingMemory workingMemory() {
    return new WorkingMemory(run.server.context.node().clientMemory());
  }

  @Override
  public <T> T attachment(Class<T> type, Supplier<T> factory) {
    return run.attachment(type, factory);
  }

  @Override
  public boolean isNested() {
    return isNested;
  }

  @Override
  public boolean isInScript() {
    return isInScript;
  }

  @Override
  public Reply block(List<Key> keys, long timeoutMs, Reply onTimeout, byte[][] retryArgs) {
    if (isNested) {
      return onTimeout;
    }
    ObjectKey database = db().object();
    List<DatabaseKey> distinct =
        keys.stream().distinct().map(key -> new DatabaseKey(database, key)).toList();
    run.block = new Run.Block(distinct, timeoutMs, onTimeout, retryArgs);
    if (!run.isUnblocking) {
      reserve(run.block.heapBytes());
    }
    return LATER;
  }

  @Override
  public boolean isUnblocking() {
    return run.isUnblocking;
  }

  @Override
  public Reply defer(Supplier<CompletionStage<Reply>> work) {
    if (isNested) {
      throw new IllegalStateException("a nested command cannot be deferred");
    }
    run.deferred = work;
    return LATER;
  }

  @Override
  public Invoker invoker(boolean readOnly) {
    Invocation script = new Invocation(run, command, args, protocol, selected, true);
    script.isInScript = true;
    return (nestedArgs, nestedProtocol) -> {
      CommandIndex.Entry entry =
          nestedArgs.length == 0 ? null : run.server.dispatcher.index().find(nestedArgs);
      if (entry == null) {
        return new Reply.Failure("ERR Unknown command called from script");
      }
      String error = checkForScript(entry.command(), nestedArgs.length, readOnly);
      if (error == null) {
        return script.executeNested(entry, nestedArgs, nestedProtocol);
      }
      entry.counters().rejected().add(1);
      return new Reply.Failure(error);
    };
  }

  private @Nullable String checkForScript(Command called, int arguments, boolean readOnly) {
    if (!called.accepts(arguments)) {
      return "ERR Wrong number of args calling command from script";
    }
    if (called.has(Flag.NOSCRIPT)) {
      return "ERR This Valkey command is not allowed from script";
    }
    if (readOnly && (called.has(Flag.WRITE) || called.has(Flag.MAY_REPLICATE))) {
      return "ERR Write commands are not allowed from read-only scripts.";
    }
    return Dispatcher.checkPermission(run.session, called);
  }
}

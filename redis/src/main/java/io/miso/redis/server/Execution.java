package io.miso.redis.server;

import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.ReplyGate;
import io.miso.node.primary.Route;
import io.miso.redis.command.Command;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A client's command from its first run to its reply. In between, it can wait for data, for a key to change, or for deferred work. */
final class Execution {
  private static final Logger LOG = LoggerFactory.getLogger(Execution.class);

  private static final Reply INTERNAL_ERROR =
      new Reply.Failure("ERR internal error; see the node's log");

  private final Server server;
  private final Session session;
  private final CommandIndex.Entry entry;
  private byte[][] args;

  /** Not null between two runs only if the command waits for data. */
  private @Nullable DatabaseTransaction transaction;

  private Run.@Nullable Block block;
  private @Nullable Future<?> timer;

  /** The reply of a timeout that came while the command waited for data. */
  private @Nullable Reply interruption;

  /** The gate of the route that admitted the latest run. */
  private @Nullable ReplyGate gate;

  private @Nullable ReplyGate writeGate;

  /** The time of all runs so far. */
  private long micros;

  private long blockedAtMs;
  private boolean isDeferred;
  private boolean hasWaited;
  private boolean isOver;

  Execution(Server server, Session session, CommandIndex.Entry entry, byte[][] args) {
    this.server = server;
    this.session = session;
    this.entry = entry;
    this.args = args;
  }

  Command command() {
    return entry.command();
  }

  long bytes() {
    return CommandQueue.bytesOf(args) + (transaction == null ? 0 : transaction.waitingBytes());
  }

  boolean isBlocked() {
    return block != null || isDeferred;
  }

  /** Returns true if the command is blocked and only a change to one of its keys can make it run. */
  boolean waitsForKeys() {
    return block != null && transaction == null && !isOver && !session.connection.isClosing();
  }

  /** Makes one attempt to execute the command. */
  void run() {
    attempt();
    if (hasWaited) {
      // Many waiting commands can continue before any of their connections has a turn.
      session.connection.enforceMemoryLimit();
    }
  }

  private void attempt() {
    DatabaseTransaction current =
        transaction == null ? server.databases().transaction() : transaction;
    transaction = null;
    Route route = server.primaries().route(session.function());
    if (!server.routing.mayRun(session, command(), route)) {
      current.close();
      withdraw();
      return;
    }
    gate = server.gates.ofCommand(command(), route);

    Run run = new Run(server, session, current, block != null);
    Reply reply;
    try {
      reply = timedCommit(run, route);
    } catch (NotReadyException e) {
      transaction = current;
      suspend();
      current.retryWhenReady(() -> retry(current));
      return;
    } catch (TransactionRefusedException e) {
      if (server.routing.mayRun(session, command())) {
        finish(Refusals.reply(e.refused(), server.context.node().isFull()));
      } else {
        withdraw();
      }
      return;
    } catch (DiscardedException e) {
      finish(e.reply());
      return;
    } catch (DamagedReplicaException lostPage) {
      finish(Refusals.reply(lostPage.refusal(), false));
      return;
    } catch (RuntimeException | StackOverflowError e) {
      LOG.error("the Redis command {} failed", command().name(), e);
      finish(INTERNAL_ERROR);
      return;
    } finally {
      if (transaction == null) {
        current.close();
      }
    }

    if (run.hasChanges()) {
      writeGate = server.gates.ofWrite(session.function(), route);
    }
    conclude(run, reply);
  }

  /** Runs the command in a later task of the event loop. */
  void postpone() {
    suspend();
    server.context.execute(() -> {
      if (!isOver) {
        run();
        server.blocking.serveReadyKeys();
      }
    });
  }

  private Reply timedCommit(Run run, Route route) {
    long start = server.clock.steadyMicros();
    try {
      return commit(run, route);
    } finally {
      micros += server.clock.steadyMicros() - start;
    }
  }

  private Reply commit(Run run, Route route) {
    // The time of an interrupted script must not advance.
    if (server.context.busyScript() == null) {
      run.transaction.begin();
    }
    Invocation call =
        new Invocation(run, command(), args, session.protocol(), session.selected, false);
    Reply reply = call.execute();
    if (run.hasChanges() && !session.hasRoomFor(reply)) {
      // A pop would otherwise lose its elements.
      throw new DiscardedException(Session.TOO_LARGE);
    }
    if (route.gate() != null && run.hasChanges() && PopReplies.isPop(command())) {
      server.popReplies.store(run, reply, route.gate());
    }
    session.selected = call.selected();
    session.postponePushes();
    run.commit();
    return reply;
  }

  private void conclude(Run run, Reply reply) {
    if (run.block != null) {
      block(run.block);
    } else if (run.deferred != null) {
      defer(run.deferred);
    } else {
      finish(reply);
    }
  }

  @SuppressWarnings("ReferenceEquality") // a restart replaces the transaction
  private void retry(DatabaseTransaction ready) {
    if (!isOver && transaction == ready) {
      run();
      server.blocking.serveReadyKeys();
    }
  }

  /** Makes a command that has had no effect the client's next request again, because another node may have to run it. */
  void withdraw() {
    if (interruption != null) {
      finish(interruption);
    } else if (!isDeferred && !isOver) {
      session.blockedMs += block == null ? 0 : server.clock.steadyMillis() - blockedAtMs;
      cancel();
      session.connection.unread(args);
      session.connection.resume();
    }
  }

  private void block(Run.Block request) {
    suspend();
    if (interruption != null) {
      finish(interruption);
    } else if (block == null && !isOver) {
      block = request;
      blockedAtMs = server.clock.steadyMillis();
      args = request.retryArgs();
      server.statistics.blockedClients.add(1);
      server.blocking.add(this, request.keys());
      session.retain(request.heapBytes());
      if (request.timeoutMs() > 0) {
        timer =
            server.context.schedule(request.timeoutMs() - session.blockedMs, () -> unblock(null));
      }
    }
  }

  /**
   * Ends the wait for keys. Returns false if the command does not wait for any.
   *
   * @param error null for the reply of a timeout
   */
  boolean unblock(@Nullable Reply error) {
    if (block == null || isOver) {
      return false;
    }
    interruption = error == null ? block.onTimeout() : error;
    if (transaction == null) {
      finish(interruption);
    }
    return true;
  }

  private void defer(Supplier<CompletionStage<Reply>> work) {
    suspend();
    isDeferred = true;
    server.statistics.blockedClients.add(1);
    CompletableFuture.completedStage(work)
        .thenCompose(Supplier::get)
        .exceptionally(this::failure)
        .thenAccept(reply -> server.context.execute(() -> finish(reply)));
  }

  private Reply failure(Throwable failure) {
    if (failure.getCause() instanceof RedisException error) {
      return error.reply();
    }
    Optional<Reply> refusal =
        Refusals.reply(failure.getCause(), server.context.node().isFull());
    if (refusal.isPresent()) {
      return refusal.get();
    }
    LOG.error("the Redis command {} failed", command().name(), failure);
    return INTERNAL_ERROR;
  }

  private void suspend() {
    if (hasWaited) {
      // The client may have disconnected while the command waited for data.
      session.connection.resume();
    }
    hasWaited = true;
    session.running = this;
    session.sendPostponedPushes();
  }

  private void finish(Reply reply) {
    if (isOver) {
      return;
    }
    cancel();
    server.statistics.commands.add(1);
    session.blockedMs = 0;
    session.details.commands++;
    entry.counters().calls().add(1);
    entry.counters().durations().add(micros);
    server.context.commandListener().executed(session, command(), args, micros);
    if (reply instanceof Reply.Failure failure) {
      entry.counters().failed().add(1);
      if (command().name().equals("watch")) {
        // A pipelined transaction would otherwise run unguarded.
        server.watches.markDirty(session);
      }
      server.statistics.countError(failure.text());
    }
    if (session.queue != null && command().name().equals("exec")) {
      session.endTransaction();
    }
    session.connection.holdFor(gate);
    session.connection.holdFor(writeGate);
    send(reply);
    if (hasWaited) {
      session.connection.askGates();
      session.connection.resume();
    }
  }

  /** A reply can read stored pages on demand, which fails if one is damaged. */
  private void send(Reply reply) {
    try {
      session.reply(reply);
    } catch (RuntimeException e) {
      session.reply(failure(new CompletionException(e)));
    }
  }

  /** Ends the command without a reply. */
  void cancel() {
    isOver = true;
    session.running = null;
    if (transaction != null) {
      transaction.close();
    }
    if (timer != null) {
      timer.cancel(false);
    }
    if (block != null) {
      server.blocking.remove(this, block.keys());
      session.retain(-block.heapBytes());
    }
    if (isBlocked()) {
      server.statistics.blockedClients.add(-1);
    }
    // Queued tasks can still refer to this object.
    block = null;
  }
}

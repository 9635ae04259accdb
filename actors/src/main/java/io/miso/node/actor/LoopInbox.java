package io.miso.node.actor;

import static java.util.Objects.requireNonNull;

import io.miso.node.socket.SocketLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The messages of an actor that shares its work with an event loop. The loop handles them while they are brief, and the actor's own thread handles any. The
 * loop never waits for the actor, and the actor does not depend on a loop that is busy with other work. Thread-safe.
 */
final class LoopInbox {

  /** A turn ends after this many messages, so that the loop's clients and other actors get theirs. */
  static final int MESSAGES_PER_TURN = 4;

  /** The actor. Calls of {@link #isBrief} and {@link #handle} never overlap. */
  interface Owner {

    boolean isBrief(Object message);

    /** Returns false if this was the last message. */
    boolean handle(Object message);

    /** Has the actor's thread call {@link LoopInbox#runInActor}. */
    void wake();
  }

  private final Executor loop;
  private final Queue<Object> messages = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isLoopWoken = new AtomicBoolean();
  private final AtomicBoolean isActorWoken = new AtomicBoolean();
  private final SocketLoop.Interrupt loopTurn = this::runOnLoop;
  private volatile @Nullable Owner owner;

  /** Held during a turn. It guards the fields below, and the owner's state. */
  private final ReentrantLock lock = new ReentrantLock();

  private boolean isOnLoop;
  private boolean isClosed;
  private @Nullable RuntimeException failure;

  LoopInbox(Executor loop) {
    this.loop = loop;
  }

  /** Starts to deliver the messages. */
  void open(Owner actor) {
    owner = actor;
    wakeActor();
  }

  /** @param mayBeBrief false if the loop need not look at the message */
  void add(Object message, boolean mayBeBrief) {
    messages.add(message);
    if (mayBeBrief) {
      wakeLoop();
    } else {
      wakeActor();
    }
  }

  /** Returns true if the loop handles the current message. Only the owner may ask. */
  boolean isOnLoop() {
    return isOnLoop;
  }

  private void wakeLoop() {
    if (!isLoopWoken.getAndSet(true)) {
      loop.execute(loopTurn);
    }
  }

  private void wakeActor() {
    Owner actor = owner;
    if (actor != null && !isActorWoken.getAndSet(true)) {
      actor.wake();
    }
  }

  private void runOnLoop() {
    isLoopWoken.set(false);
    Owner actor = owner;
    // The actor looks at the queue once it has opened it, and after each of its turns.
    if (actor == null || !lock.tryLock()) {
      return;
    }
    boolean needsActor = true;
    isOnLoop = true;
    try {
      needsActor = !handleSome(actor);
    } catch (RuntimeException e) {
      failure = e;
      isClosed = true;
    } catch (AssertionError e) {
      // Akka treats only other errors as fatal.
      failure = new IllegalStateException(e);
      isClosed = true;
    } finally {
      isOnLoop = false;
      lock.unlock();
    }
    if (needsActor) {
      wakeActor();
    } else if (!messages.isEmpty()) {
      wakeLoop();
    }
  }

  /** Runs a turn on the actor's thread. Returns false after the last message. Throws the failure of a message, also if the loop has handled it. */
  boolean runInActor() {
    isActorWoken.set(false);
    boolean continues = false;
    lock.lock();
    try {
      if (failure != null) {
        throw failure;
      }
      continues = handleSome(requireNonNull(owner));
    } finally {
      isClosed = !continues;
      lock.unlock();
    }
    if (continues && !messages.isEmpty()) {
      wakeActor();
    }
    return continues;
  }

  /** Returns false if this thread must not handle the next message. */
  private boolean handleSome(Owner actor) {
    for (int left = MESSAGES_PER_TURN; left > 0 && !isClosed && !messages.isEmpty(); left--) {
      if (isOnLoop && !actor.isBrief(messages.element())) {
        return false;
      }
      isClosed = !actor.handle(messages.remove());
    }
    return !isClosed;
  }

  /** Waits for the current turn, and drops all further messages. */
  void close() {
    lock.lock();
    try {
      isClosed = true;
      messages.clear();
    } finally {
      lock.unlock();
    }
  }
}

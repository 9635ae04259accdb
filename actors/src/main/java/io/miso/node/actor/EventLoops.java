package io.miso.node.actor;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.dispatch.Dispatcher;
import akka.dispatch.Dispatchers;
import akka.dispatch.MessageDispatcher;
import akka.dispatch.MessageDispatcherConfigurator;
import com.typesafe.config.ConfigFactory;
import io.miso.node.runtime.EventLoop;
import io.miso.node.socket.SocketLoop;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;

/**
 * The event loops of an actor system. Each is an Akka dispatcher with one thread. Nodes in the same
 * system share them, and a loop's thread ends when it has no actors left.
 */
public final class EventLoops implements Extension {
  /** An actor yields the loop after this many messages, each of which may be a batch of operations. */
  private static final int THROUGHPUT = 4;

  private static final FiniteDuration IDLE_THREAD = FiniteDuration.create(1, TimeUnit.SECONDS);

  /** How often a caller retries while another caller has the loop. An operation takes about a microsecond. */
  private static final int SPINS = 100;

  private static final ExtensionId<EventLoops> ID = new ExtensionId<>() {
    @Override
    public EventLoops createExtension(ActorSystem<?> system) {
      return new EventLoops(system.classicSystem().dispatchers());
    }
  };

  private final Dispatchers dispatchers;
  private final Map<Integer, Loop> loops = new ConcurrentHashMap<>();

  private EventLoops(Dispatchers dispatchers) {
    this.dispatchers = dispatchers;
  }

  public static EventLoops of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the executor of a loop on which a node has started its actors. */
  public SocketLoop sockets(int index) {
    return requireNonNull(get(index).sockets, "the loop has no actors");
  }

  /** Returns the loop that serves peers. It has the Redis databases, so their fetches and joins stay on one thread. */
  public SocketLoop ofPeers() {
    return sockets(0);
  }

  /** Returns the thread that runs or has borrowed a loop; empty if the loop is idle. */
  public Optional<Thread> holder(int index) {
    return get(index).lock.holder();
  }

  Loop get(int index) {
    return loops.computeIfAbsent(index, same -> {
      Loop loop = new Loop("miso.event-loop-" + index);
      dispatchers.registerConfigurator(loop.id, new Configurator(loop, dispatchers));
      return loop;
    });
  }

  /** One loop. Its thread holds the lock while it runs a mailbox or serves a socket; a borrower holds it instead. */
  static final class Loop implements EventLoop, SocketLoop.Gate {
    private final String id;
    private final LoopLock lock = new LoopLock();

    /** The mailboxes that are scheduled or running. */
    private final AtomicInteger tasks = new AtomicInteger();

    /** Null until the dispatcher has an actor. */
    private volatile @Nullable SocketLoop sockets;

    private Loop(String id) {
      this.id = id;
    }

    DispatcherSelector dispatcher() {
      return DispatcherSelector.fromConfig(id);
    }

    @Override
    public boolean tryEnter() {
      if (lock.isHeldByCurrentThread()) {
        return false;
      }
      for (int spin = 0; spin < SPINS && tasks.get() == 0; spin++) {
        if (lock.tryLock()) {
          return true;
        }
        Thread.onSpinWait();
      }
      return false;
    }

    @Override
    public void exit() {
      lock.unlock();
    }

    private ExecutorService newExecutor(ThreadFactory threads) {
      SocketLoop started = SocketLoop.start(threads, this);
      sockets = started;
      return started;
    }

    @Override
    public void announce() {
      tasks.incrementAndGet();
    }

    @Override
    public void withdraw() {
      tasks.decrementAndGet();
    }

    @Override
    public void run(Runnable work) {
      lock.lock();
      try {
        work.run();
      } finally {
        lock.unlock();
        tasks.decrementAndGet();
      }
    }
  }

  private static final class LoopLock extends ReentrantLock {
    private static final long serialVersionUID = 1;

    Optional<Thread> holder() {
      return Optional.ofNullable(getOwner());
    }
  }

  private static final class Configurator extends MessageDispatcherConfigurator {
    private final MessageDispatcher dispatcher;

    private Configurator(Loop loop, Dispatchers dispatchers) {
      super(
          ConfigFactory.parseMap(Map.of("id", loop.id))
              .withFallback(ConfigFactory.defaultReference(EventLoops.class.getClassLoader())
                  .getConfig("akka.actor.default-dispatcher")),
          dispatchers.prerequisites());
      this.dispatcher = new Dispatcher(
          this,
          loop.id,
          THROUGHPUT,
          FiniteDuration.Zero(),
          (id, threads) -> () -> loop.newExecutor(threads),
          IDLE_THREAD);
    }

    @Override
    public MessageDispatcher dispatcher() {
      return dispatcher;
    }
  }
}

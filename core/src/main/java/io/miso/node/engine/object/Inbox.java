package io.miso.node.engine.object;

import io.miso.node.operation.ObjectKey;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The work that other threads have queued for a shard, in the order of arrival. One message to the
 * shard's actor processes a batch of it.
 */
final class Inbox {
  private static final int BATCH = 64;

  /** A task may change hundreds of replicas, so a batch also ends after this time. */
  private static final long MAX_BATCH_MS = 2;

  /** Pipelining begins with a full batch of operations, and ends with this many small ones in a row. */
  private static final int SMALL_BATCHES = 64;

  private record Addressed(ObjectKey object, Request request) {}

  private final Shard shard;
  private final Runnable drain = this::drain;

  /** Contains {@link Request.OnCrdt}, {@link Addressed} and {@link Runnable}. */
  private final Queue<Object> queue = new ConcurrentLinkedQueue<>();

  /** The entries that have not been processed completely. */
  private final AtomicInteger size = new AtomicInteger();

  /** While above 0, callers are taken to be pipelining. */
  private volatile int smallBatchesLeft;

  Inbox(Shard shard) {
    this.shard = shard;
  }

  /**
   * Returns true if a caller may bypass this queue. It must be empty, or the caller could overtake
   * its own requests. And callers must not be pipelining: batches on the loop's thread serve them
   * faster, and in parallel with their own work. Thread-safe.
   */
  boolean mayBypass() {
    return size.get() == 0 && smallBatchesLeft == 0;
  }

  /** Thread-safe. */
  void add(ObjectKey object, Request request) {
    offer(request instanceof Request.OnCrdt ? request : new Addressed(object, request));
  }

  /** Thread-safe. */
  void add(Runnable task) {
    offer(task);
  }

  private void offer(Object entry) {
    queue.add(entry);
    if (size.getAndIncrement() == 0) {
      shard.mailbox.tell(drain);
    }
    if (shard.isStopped()) {
      refuseAll();
    }
  }

  private void drain() {
    int available = Math.min(BATCH, size.get());
    // After the count, so that no operation gets a time from before its call.
    shard.clock.tick();
    long endMs = shard.clock.steadyMillis() + MAX_BATCH_MS;
    int done = 0;
    Object entry = null;
    for (; done < available && shard.clock.steadyMillis() < endMs; done++) {
      entry = queue.poll();
      run(entry);
    }
    if (done == BATCH && entry instanceof Request.OnCrdt) {
      smallBatchesLeft = SMALL_BATCHES;
    } else if (available < BATCH / 2) {
      smallBatchesLeft = Math.max(0, smallBatchesLeft - 1);
    }
    if (size.addAndGet(-done) > 0) {
      shard.mailbox.tell(drain);
    }
  }

  private void run(@Nullable Object entry) {
    if (entry instanceof Request.OnCrdt request) {
      shard.run(request.key().object(), request);
    } else if (entry instanceof Addressed addressed) {
      shard.run(addressed.object(), addressed.request());
    } else if (entry instanceof Runnable task) {
      task.run();
      shard.clock.tick();
    }
  }

  /** Refuses the queued requests of a shard that has stopped. Thread-safe. */
  void refuseAll() {
    for (Object entry = queue.poll(); entry != null; entry = queue.poll()) {
      if (entry instanceof Request request) {
        request.refuse(Shard.STOPPED);
      } else if (entry instanceof Addressed addressed) {
        addressed.request().refuse(Shard.STOPPED);
      }
    }
  }
}

package io.miso.sdk.remote.session;

import com.google.protobuf.CodedOutputStream;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call to a session: the stage for its result, and the state needed until the result arrives.
 * Created on the caller's thread, then confined to the session's thread.
 */
public abstract class Call<T extends @Nullable Object> extends OpResult.Stage<T> {

  private static final Duration LONGEST = Duration.ofDays(365);

  private final boolean changes;
  private final int revision;
  private boolean isForsaken;

  /** The previously submitted call; used only while this call is in an {@link Inbox}. */
  private @Nullable Call<?> before;

  /** The time at which the call times out. */
  long deadlineNanos;

  /** The position among the calls of the session. */
  long position;

  private Call(Guard guard, boolean changes, int revision) {
    super(guard);
    this.changes = changes;
    this.revision = revision;
  }

  /**
   * Converts a duration, capped far below the range of a long so that clock arithmetic cannot
   * overflow.
   */
  public static long nanos(Duration time) {
    return (time.compareTo(LONGEST) < 0 ? time : LONGEST).toNanos();
  }

  /** Returns false for a read, which is always safe to retry. */
  final boolean changes() {
    return changes;
  }

  /** Returns the protocol revision that the node must support. */
  final int revision() {
    return revision;
  }

  final boolean isOverdue(long nowNanos) {
    return deadlineNanos - nowNanos <= 0;
  }

  /** Returns true if the caller no longer waits for a result. */
  final boolean isForsaken() {
    return isForsaken;
  }

  /** Claims the right to complete the call. Returns true only the first time. */
  final boolean take() {
    boolean isAwaited = !isForsaken;
    isForsaken = true;
    return isAwaited;
  }

  /** Fails the call, unless it is already complete. */
  void failed(RuntimeException why) {
    if (take()) {
      completeExceptionally(why);
    }
  }

  /** An operation on one CRDT. It stands for a stage that depends on the result, so its failures come in a {@link CompletionException}. */
  public static class OperationCall<T extends @Nullable Object> extends Call<T> {

    /** The maximum size of an unpacked addition: two tags, a length, and a ten-byte number. */
    private static final int ADDITION_BYTES = 13;

    private final OpResultCodec codec;
    private final CrdtRef crdt;
    private final long amount;
    private final @Nullable Operation operation;
    private final OpResult.@Nullable Stage<Delivered> report;
    private final Function<OpResult, T> answer;

    /** The parts of the result received so far; null if there are none. */
    private @Nullable Parts parts;

    /** Creates an addition to a counter, without a delivery report. */
    public OperationCall(
        Guard guard,
        OpResultCodec codec,
        CrdtRef counter,
        long amount,
        Function<OpResult, T> answer) {
      super(guard, true, 0);
      this.codec = codec;
      this.crdt = counter;
      this.amount = amount;
      this.operation = null;
      this.report = null;
      this.answer = answer;
    }

    /**
     * Creates any other operation.
     *
     * @param report the stage for the delivery report, if one is requested; fails if the operation
     *     fails or no report is available
     * @param answer runs on the session's thread, so it must not call user code
     */
    public OperationCall(
        Guard guard,
        OpResultCodec codec,
        CrdtRef crdt,
        Operation operation,
        OpResult.@Nullable Stage<Delivered> report,
        Function<OpResult, T> answer) {
      super(
          guard,
          !operation.hasRead() && !operation.hasReadRights() && !operation.hasReadEnd(),
          Math.max(Revisions.of(crdt.kind()), Revisions.of(operation)));
      this.codec = codec;
      this.crdt = crdt;
      this.amount = 0;
      this.operation = operation;
      this.report = report;
      this.answer = answer;
    }

    CrdtRef crdt() {
      return crdt;
    }

    boolean isAddition() {
      return operation == null;
    }

    int packedBytes() {
      return CodedOutputStream.computeSInt64SizeNoTag(amount);
    }

    int unpackedBytes() {
      return operation == null
          ? ADDITION_BYTES
          : CodedOutputStream.computeMessageSize(Group.OPERATIONS_FIELD_NUMBER, operation);
    }

    /** @param packed true to add it to the group's packed additions */
    void addTo(Group.Builder group, boolean packed) {
      if (packed) {
        group.addAdditions(amount);
      } else {
        group.addOperations(
            operation == null ? Operation.newBuilder().setAdd(amount).build() : operation);
      }
    }

    /**
     * Returns how long after the result the delivery report may arrive, or 0 if none was requested.
     */
    int deliveryMillis() {
      return operation != null && operation.hasDelivery()
          ? operation.getDelivery().getTimeoutMs()
          : 0;
    }

    /** Completes the call with a counter's value. */
    void count(long value) {
      tell(new OpResult.Count(value));
    }

    /** Adds a part of the result that is not the last. */
    void part(Result part) {
      if (parts == null) {
        parts = new Parts();
      }
      parts.add(part);
    }

    /** Discards the parts received, because all will be sent again. */
    void forgetParts() {
      parts = null;
    }

    /** Completes the call with any other result, the last part of a result, or a refusal. */
    void result(Result last) {
      try {
        tell(codec.decode(parts == null ? last : parts.joined(last), changes()));
      } catch (MisoException | ProtocolFault refused) {
        failed(refused);
      }
    }

    /**
     * Completes the call. A failure to convert the result affects neither the session nor the
     * delivery report.
     */
    private void tell(OpResult result) {
      if (!take()) {
        return;
      }
      T told;
      try {
        told = answer.apply(result);
      } catch (RuntimeException unfit) {
        completeExceptionally(new CompletionException(unfit));
        return;
      }
      complete(told);
    }

    @Override
    void failed(RuntimeException why) {
      super.failed(new CompletionException(why));
      notDelivered(why);
    }

    /** Completes the delivery report, if one was requested. Called after the result. */
    void delivered(Delivered told) {
      if (told.hasRefusal()) {
        notDelivered(codec.endings().notWaitedFor(told.getRefusal()));
      } else if (report != null) {
        report.complete(told);
      }
    }

    /** Fails the delivery report. */
    void notDelivered(RuntimeException why) {
      if (report != null) {
        report.completeExceptionally(why);
      }
    }
  }

  /** A request about more than one CRDT. */
  public static class RequestCall<T> extends Call<T> {

    private final Request request;
    private final long timeoutNanos;
    private final Function<Response, T> answer;

    /** 0 until it is sent. */
    long number;

    /**
     * Creates a request.
     *
     * @param request the message, without a number
     * @param changes true if it may write; a read is retried if its response is lost
     * @param answer converts a response that is not a refusal, or throws a {@link MisoException}
     */
    public RequestCall(
        Guard guard,
        Request request,
        boolean changes,
        Duration timeout,
        Function<Response, T> answer) {
      super(guard, changes, Revisions.of(request));
      this.request = request;
      this.timeoutNanos = nanos(timeout);
      this.answer = answer;
    }

    Request request() {
      return request;
    }

    long timeoutNanos() {
      return timeoutNanos;
    }

    /** Returns the number of operations that the request counts as. */
    int weight() {
      return Math.max(1, request.getBatch().getOperationsCount());
    }

    /** @param response may be a refusal, or malformed */
    void response(Response response) {
      try {
        T told = answer.apply(response);
        if (take()) {
          complete(told);
        }
      } catch (MisoException | ProtocolFault refused) {
        failed(refused);
      }
    }
  }

  /**
   * A lock-free, allocation-free queue with many producers and one consumer. The consumer takes all
   * calls at once, so calls that arrive while it is busy are batched.
   */
  public static final class Inbox {

    private final AtomicReference<@Nullable Call<?>> last = new AtomicReference<>();

    /**
     * Adds a call. Returns true if the inbox was empty, in which case the consumer must be woken.
     */
    public boolean put(Call<?> call) {
      while (true) {
        @Nullable Call<?> before = last.get();
        call.before = before;
        if (last.compareAndSet(before, call)) {
          return before == null;
        }
      }
    }

    public boolean isEmpty() {
      return last.get() == null;
    }

    /** Removes all calls, and passes them to the reader in arrival order. */
    public void drain(Consumer<Call<?>> reader) {
      @Nullable Call<?> first = null;
      @Nullable Call<?> each = last.getAndSet(null);
      while (each != null) {
        @Nullable Call<?> older = each.before;
        each.before = first;
        first = each;
        each = older;
      }
      while (first != null) {
        Call<?> next = first;
        first = next.before;
        next.before = null;
        reader.accept(next);
      }
    }
  }
}

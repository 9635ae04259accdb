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
 * What a caller asks of a session: the stage of the answer, with what has to be known until that has come. Made on the thread of the caller, and from then on a matter
 * of the thread of the session.
 */
public abstract class Call<T extends @Nullable Object> extends OpResult.Stage<T> {

  private static final Duration LONGEST = Duration.ofDays(365);

  private final boolean changes;
  private boolean isForsaken;

  /** The one handed over before it; only while it is in an {@link Inbox}. */
  private @Nullable Call<?> before;

  /** When its caller has waited long enough for the answer. */
  long deadlineNanos;

  private Call(Guard guard, boolean changes) {
    super(guard);
    this.changes = changes;
  }

  /** Far below the range of a long, so that sums and differences with the clock do not overflow. */
  public static long nanos(Duration time) {
    return (time.compareTo(LONGEST) < 0 ? time : LONGEST).toNanos();
  }

  /** What only reads may be asked again, whatever became of it. */
  final boolean changes() {
    return changes;
  }

  final boolean isOverdue(long nowNanos) {
    return deadlineNanos - nowNanos <= 0;
  }

  /** Whether its caller was told something already. */
  final boolean isForsaken() {
    return isForsaken;
  }

  /** Whether somebody waited; from now on nobody does. */
  final boolean take() {
    boolean isAwaited = !isForsaken;
    isForsaken = true;
    return isAwaited;
  }

  /** There is no answer. */
  void failed(RuntimeException why) {
    if (take()) {
      completeExceptionally(why);
    }
  }

  /** An operation on one CRDT. It stands for a stage that depends on the result, so its failures come in a {@link CompletionException}. */
  public static class OperationCall<T extends @Nullable Object> extends Call<T> {

    /** Of an addition that is not packed: two tags, a length, ten bytes of number at most. */
    private static final int ADDITION_BYTES = 13;

    private final OpResultCodec codec;
    private final CrdtRef crdt;
    private final long amount;
    private final @Nullable Operation operation;
    private final OpResult.@Nullable Stage<Delivered> report;
    private final Function<OpResult, T> answer;

    /** Of an answer that comes in parts; null where none does. */
    private @Nullable Parts parts;

    /** An addition to a counter that asks for no report of its delivery. */
    public OperationCall(
        Guard guard,
        OpResultCodec codec,
        CrdtRef counter,
        long amount,
        Function<OpResult, T> answer) {
      super(guard, true);
      this.codec = codec;
      this.crdt = counter;
      this.amount = amount;
      this.operation = null;
      this.report = null;
      this.answer = answer;
    }

    /**
     * Any other.
     *
     * @param report who has the change, where the operation asks for that; fails where the change does, and where nobody can tell
     * @param answer runs on the thread of the session, so it calls no code of users
     */
    public OperationCall(
        Guard guard,
        OpResultCodec codec,
        CrdtRef crdt,
        Operation operation,
        OpResult.@Nullable Stage<Delivered> report,
        Function<OpResult, T> answer) {
      super(guard, !operation.hasRead() && !operation.hasReadRights() && !operation.hasReadEnd());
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

    /** @param packed as an addition among others */
    void addTo(Group.Builder group, boolean packed) {
      if (packed) {
        group.addAdditions(amount);
      } else {
        group.addOperations(
            operation == null ? Operation.newBuilder().setAdd(amount).build() : operation);
      }
    }

    /** How long after its result the report on its delivery may come; 0 where none was asked for. */
    int deliveryMillis() {
      return operation != null && operation.hasDelivery()
          ? operation.getDelivery().getTimeoutMs()
          : 0;
    }

    /** The answer is the value of a counter. */
    void count(long value) {
      tell(new OpResult.Count(value));
    }

    /** Some of the answer; more follows. */
    void part(Result part) {
      if (parts == null) {
        parts = new Parts();
      }
      parts.add(part);
    }

    /** The parts come anew, from the first one on. */
    void forgetParts() {
      parts = null;
    }

    /** Any other answer, or the last part of it; a refusal as well. */
    void result(Result last) {
      try {
        tell(codec.decode(parts == null ? last : parts.joined(last), changes()));
      } catch (MisoException | ProtocolFault refused) {
        failed(refused);
      }
    }

    /** Where the caller can make nothing of a result, that is no matter of the session or of the delivery. */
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

    /** Who has the change, where that was asked for; after the answer. */
    void delivered(Delivered told) {
      if (told.hasRefusal()) {
        notDelivered(codec.endings().notWaitedFor(told.getRefusal()));
      } else if (report != null) {
        report.complete(told);
      }
    }

    /** Who has the change will not be told. */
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
     * Makes one.
     *
     * @param request without a number
     * @param changes whether it may change something; what does not is asked again where its answer is lost
     * @param answer makes the answer of a response that is no refusal, or throws a {@link MisoException}
     */
    public RequestCall(
        Guard guard,
        Request request,
        boolean changes,
        Duration timeout,
        Function<Response, T> answer) {
      super(guard, changes);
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

    /** As how many operations it counts. */
    int weight() {
      return Math.max(1, request.getBatch().getOperationsCount());
    }

    /** @param response may be a refusal, or one that cannot be understood */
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
   * What many threads hand to one. Nobody waits for a lock, nothing is allocated, and the one thread takes all that is there at once: so
   * what comes while it is busy becomes one group.
   */
  public static final class Inbox {

    private final AtomicReference<@Nullable Call<?>> last = new AtomicReference<>();

    /** True where it was empty: then its reader has to be woken. */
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

    /** Hands on all that is there, in the order in which it came. */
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

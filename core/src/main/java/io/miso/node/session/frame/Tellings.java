package io.miso.node.session.frame;

import io.miso.crdt.Value;
import io.miso.grpc.session.v1.ArrayValue;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.MapContent;
import io.miso.grpc.session.v1.Result;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.StepResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads states for one stream. Slow reads, such as those that sort a large set, run off the
 * stream's thread.
 */
public final class Tellings {

  private final Consumer<Runnable> inStream;

  /** @param inStream runs a task in the stream's context; callable from any thread */
  public Tellings(Consumer<Runnable> inStream) {
    this.inStream = inStream;
  }

  /** Reads a state in the background, and delivers the result in the stream's context. */
  public void read(Supplier<OperationResult> answer, Consumer<Telling> then) {
    beside(answer, StepResult::of, result -> then.accept(new Telling(result)));
  }

  /**
   * Computes a value in the background, and delivers it in the stream's context.
   *
   * @param otherwise returns the value to deliver if the computation fails
   */
  public <T> void beside(Supplier<T> made, Function<Refused, T> otherwise, Consumer<T> then) {
    var unused = CompletableFuture.supplyAsync(made)
        .exceptionally(failure -> otherwise.apply(Failures.refused(failure)))
        .thenAccept(something -> inStream.accept(() -> then.accept(something)));
  }

  /**
   * Splits a result into parts that the client reassembles, so that a large result fits into frames
   * and does not block others.
   */
  public static final class Telling {

    /** The encoding overhead of an element. */
    private static final int ITEM_BYTES = 6;

    private final OperationResult result;
    private int at;
    private boolean begun;

    /** For a map, the value of the field that is being sent. */
    private @Nullable Telling inner;

    // Already encoded, but did not fit into the previous part.
    private io.miso.grpc.session.v1.@Nullable Value leftElement;
    private @Nullable Entry leftEntry;
    private @Nullable Result leftPart;

    public Telling(OperationResult result) {
      this.result = result;
    }

    /**
     * Returns the whole result if it fits the given size, or null if it has to be sent in parts.
     */
    @Nullable
    public Result whole(int most) {
      Result first = next(most);
      if (isOver()) {
        return first;
      }
      leftPart = first;
      return null;
    }

    /** Returns the next part. It exceeds the given size only if a single element does. */
    public Result next(int most) {
      Result left = leftPart;
      if (left != null) {
        leftPart = null;
        return left;
      }
      begun = true;
      if (result instanceof OperationResult.Values values) {
        return Result.newBuilder().setValues(elements(values.values(), most)).build();
      }
      if (result instanceof OperationResult.Entries entries) {
        return Result.newBuilder().setMap(entries(entries.entries(), most)).build();
      }
      return ResultCodec.encode(result);
    }

    public boolean isOver() {
      return begun
          && at == size()
          && inner == null
          && leftElement == null
          && leftEntry == null
          && leftPart == null;
    }

    private int size() {
      if (result instanceof OperationResult.Values values) {
        return values.values().size();
      }
      return result instanceof OperationResult.Entries entries
          ? entries.entries().size()
          : 0;
    }

    private ArrayValue elements(List<Value> values, int most) {
      ArrayValue.Builder part = ArrayValue.newBuilder();
      int bytes = 0;
      while (leftElement != null || at < values.size()) {
        io.miso.grpc.session.v1.Value next =
            leftElement == null ? Values.encode(values.get(at++)) : leftElement;
        leftElement = null;
        bytes += next.getSerializedSize() + ITEM_BYTES;
        if (bytes > most && part.getElementsCount() > 0) {
          leftElement = next;
          break;
        }
        part.addElements(next);
      }
      return part.build();
    }

    private MapContent entries(List<OperationResult.Entry> entries, int most) {
      MapContent.Builder part = MapContent.newBuilder();
      int bytes = 0;
      while (leftEntry != null || at < entries.size()) {
        Entry next = leftEntry == null ? entry(entries.get(at), most - bytes) : leftEntry;
        leftEntry = null;
        bytes += next.getSerializedSize() + ITEM_BYTES;
        if (bytes > most && part.getEntriesCount() > 0) {
          leftEntry = next;
          break;
        }
        part.addEntries(next);
      }
      return part.build();
    }

    private Entry entry(OperationResult.Entry entry, int most) {
      Telling value = inner == null ? new Telling(entry.value()) : inner;
      Entry part = Entry.newBuilder()
          .setField(ResultCodec.encode(entry.field()))
          .setValue(value.next(most))
          .build();
      inner = value.isOver() ? null : value;
      if (inner == null) {
        at++;
      }
      return part;
    }
  }
}

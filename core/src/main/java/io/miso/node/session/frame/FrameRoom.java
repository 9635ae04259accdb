package io.miso.node.session.frame;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.node.engine.read.Reads;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/**
 * The size limit of a frame, and the capabilities of the client. Not thread-safe: confined like its
 * stream.
 */
public final class FrameRoom {

  /** A frame is closed once it has so many bytes. */
  public static final int FULL_BYTES = 64 * 1024;

  /** The encoding overhead of a frame's payload. */
  public static final int FRAMING_BYTES = 64;

  /** The encoding overhead of a result. */
  public static final int RESULT_BYTES = 6;

  /** The default nesting limit of protobuf libraries. */
  private static final int USUAL_DEPTH = 100;

  private final int mostBytes;
  private final LimitCounts refusals;
  private int mostDepth = USUAL_DEPTH;
  private boolean takesParts;
  private boolean takesDifferences;
  private boolean takesMapDifferences;
  private boolean knowsCollections;
  private boolean knowsDocuments;
  private boolean keepsEntries;

  /** @param mostBytes the maximum size of a frame */
  public FrameRoom(int mostBytes, LimitCounts refusals) {
    this.mostBytes = mostBytes;
    this.refusals = refusals;
  }

  public int mostBytes() {
    return mostBytes;
  }

  /** Records the capabilities that the client announced. */
  public void greeted(Hello hello) {
    mostDepth = hello.getMessageDepth() == 0 ? USUAL_DEPTH : hello.getMessageDepth();
    takesParts = hello.getParts();
    takesDifferences = hello.getDifferences();
    takesMapDifferences = hello.getMapDifferences();
    knowsCollections = hello.getCollections();
    knowsDocuments = hello.getDocuments();
    keepsEntries = hello.getKnownEntries();
  }

  /** Returns true if the client knows sorted sets, lists, logs and HyperLogLogs. */
  public boolean knowsCollections() {
    return knowsCollections;
  }

  /** Returns true if a list or a watch of several names may report a CRDT of this type. Released SDKs fail at a type that they do not know. */
  public boolean mayList(CrdtType type) {
    return knowsDocuments || type != CrdtType.DOCUMENT;
  }

  /** Returns true if the client accepts large values in parts. */
  public boolean takesParts() {
    return takesParts;
  }

  /** Returns true if the client accepts large sets as differences. */
  public boolean takesDifferences() {
    return takesDifferences;
  }

  /** Returns true if the client accepts maps with many fields as differences. */
  public boolean takesMapDifferences() {
    return takesMapDifferences;
  }

  /** Returns true if the client keeps the last page of each watched log. */
  public boolean keepsEntries() {
    return keepsEntries;
  }

  /**
   * Encodes the result of a step for one frame.
   *
   * @param type the type that the client named
   * @param asked the client's operation, which selects the part of a state to return
   */
  public Result encode(StepResult result, CrdtType type, Operation asked) {
    if (!(result instanceof StepResult.State read)) {
      return ResultCodec.encode(result);
    }
    Question question = StepCodec.question(asked);
    return encode(Reads.answer(type, read, question), Reads.isSlow(type, read.state(), question));
  }

  /** Encodes a result for one frame. A large one is first measured, because its messages may not fit into the heap. */
  public Result encode(OperationResult result, boolean isLarge) {
    long bytes = 0;
    if (isLarge && result instanceof OperationResult.Values set) {
      bytes = measure(set.values(), value -> Values.encode(value).getSerializedSize());
    } else if (isLarge && result instanceof OperationResult.Entries map) {
      bytes = measure(
          map.entries(),
          entry -> ResultCodec.encode(new OperationResult.Entries(List.of(entry)))
              .getMap()
              .getSerializedSize());
    }
    return bytes > mostBytes
        ? Result.newBuilder().setRefusal(tooLarge(bytes)).build()
        : ResultCodec.encode(result);
  }

  /** Adds up the sizes of items. Once they exceed a frame, it estimates the rest from their average. */
  private <T> long measure(List<T> items, ToIntFunction<T> size) {
    long bytes = 0;
    int count = 0;
    for (T item : items) {
      bytes += size.applyAsInt(item);
      count++;
      if (bytes > mostBytes) {
        return bytes * items.size() / count;
      }
    }
    return bytes;
  }

  /**
   * Returns the result, or a refusal if it is too large or nested too deeply.
   *
   * @param besides the bytes that accompany the result
   */
  public Result fitting(Result result, int besides) {
    if (isTooDeep(result)) {
      return tooDeep();
    }
    int bytes = result.getSerializedSize();
    return bytes + besides + FRAMING_BYTES <= mostBytes
        ? result
        : Result.newBuilder().setRefusal(tooLarge(bytes)).build();
  }

  /**
   * Fits results into one frame, replacing the largest with refusals until the others fit. It reads each result once, and keeps only those that fit.
   *
   * @param besides the bytes that accompany the results
   * @param isPop selects the results of pops by index. They are replaced only if a primary of release 0.5 has ignored their {@link PopLimit}.
   */
  public List<Result> fitting(List<Result> results, int besides, IntPredicate isPop) {
    List<Result> fitting = new ArrayList<>(results.size());
    long bytes = 2L * FRAMING_BYTES + besides; // for the response, and for its frame
    PriorityQueue<Integer> largest = new PriorityQueue<>(
        Comparator.comparingLong((Integer i) -> dropOrder(fitting.get(i), isPop.test(i)))
            .reversed());
    for (Result result : results) {
      Result next = isTooDeep(result) ? tooDeep() : result;
      fitting.add(next);
      largest.add(fitting.size() - 1);
      bytes += next.getSerializedSize() + RESULT_BYTES;
      while (bytes > mostBytes && !largest.isEmpty()) {
        int place = largest.remove();
        int before = fitting.get(place).getSerializedSize();
        Result refused = Result.newBuilder().setRefusal(tooLarge(before)).build();
        fitting.set(place, refused);
        bytes += refused.getSerializedSize() - before;
      }
    }
    return fitting;
  }

  public Response fitting(Response response) {
    int bytes = response.getSerializedSize();
    return bytes + FRAMING_BYTES <= mostBytes
        ? response
        : Response.newBuilder()
            .setNumber(response.getNumber())
            .setRefusal(tooLarge(bytes))
            .build();
  }

  /** Returns the report, or a refusal if it does not fit beside so many other bytes. */
  public Delivered fitting(Delivered delivered, long besides) {
    int bytes = delivered.getSerializedSize();
    return bytes + besides + FRAMING_BYTES <= mostBytes
        ? delivered
        : Delivered.newBuilder()
            .setCrdt(delivered.getCrdt())
            .setNumber(delivered.getNumber())
            .setRefusal(tooLarge(bytes))
            .build();
  }

  /** Orders results by size, but puts those that exceed their reserve above all pops. */
  private static long dropOrder(Result result, boolean isPop) {
    long bytes = (long) result.getSerializedSize() + RESULT_BYTES;
    return !isPop && bytes > PopLimit.RESULT_BYTES ? Integer.MAX_VALUE + bytes : bytes;
  }

  private boolean isTooDeep(Result result) {
    return mostDepth <= USUAL_DEPTH && Nesting.OF_RESULT + Nesting.within(result) > mostDepth;
  }

  private Result tooDeep() {
    return Result.newBuilder()
        .setRefusal(Refusal.newBuilder()
            .setReason(Refusal.Reason.TOO_LARGE)
            .setMessage("the response is nested deeper than the " + mostDepth
                + " message levels that this client can read; upgrade the SDK"))
        .build();
  }

  private Refusal tooLarge(long bytes) {
    return Refusal.newBuilder()
        .setReason(Refusal.Reason.TOO_LARGE)
        .setMessage("response too large: " + bytes + " bytes, the frame limit is " + mostBytes + " "
            + refusals.refusedBy(Limit.REQUEST_BYTES))
        .build();
  }
}

package io.miso.node.session.frame;

import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** What fits a frame, and what its client reads. Not thread-safe, as its stream is not. */
public final class FrameRoom {

  /** A frame is closed once it has so many bytes. */
  public static final int FULL_BYTES = 64 * 1024;

  /** Around what is told. */
  public static final int FRAMING_BYTES = 64;

  /** Around a result. */
  public static final int RESULT_BYTES = 6;

  /** What protobuf libraries read unless they are told otherwise. */
  private static final int USUAL_DEPTH = 100;

  private final int mostBytes;
  private final LimitCounts refusals;
  private int mostDepth = USUAL_DEPTH;
  private boolean takesParts;
  private boolean takesDifferences;
  private boolean takesMapDifferences;

  /** @param mostBytes of a frame */
  public FrameRoom(int mostBytes, LimitCounts refusals) {
    this.mostBytes = mostBytes;
    this.refusals = refusals;
  }

  public int mostBytes() {
    return mostBytes;
  }

  /** The client has said what it reads. */
  public void greeted(Hello hello) {
    mostDepth = hello.getMessageDepth() == 0 ? USUAL_DEPTH : hello.getMessageDepth();
    takesParts = hello.getParts();
    takesDifferences = hello.getDifferences();
    takesMapDifferences = hello.getMapDifferences();
  }

  /** Whether large values are told in parts. */
  public boolean takesParts() {
    return takesParts;
  }

  /** Whether large sets are told by what changed. */
  public boolean takesDifferences() {
    return takesDifferences;
  }

  /** Whether maps with many fields are. */
  public boolean takesMapDifferences() {
    return takesMapDifferences;
  }

  /**
   * A result, or why it cannot be told.
   *
   * @param besides bytes that go with it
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

  /** Results that are told together: the largest ones are replaced until the others fit. */
  public List<Result> fitting(List<Result> results) {
    List<Result> fitting = new ArrayList<>(results);
    fitting.replaceAll(result -> isTooDeep(result) ? tooDeep() : result);
    long bytes = FRAMING_BYTES;
    PriorityQueue<Integer> largest = new PriorityQueue<>(
        Comparator.comparingInt((Integer i) -> results.get(i).getSerializedSize())
            .reversed());
    for (int i = 0; i < results.size(); i++) {
      bytes += results.get(i).getSerializedSize() + RESULT_BYTES;
      largest.add(i);
    }
    while (bytes > mostBytes && !largest.isEmpty()) {
      int place = largest.remove();
      int before = results.get(place).getSerializedSize();
      Result refused = Result.newBuilder().setRefusal(tooLarge(before)).build();
      fitting.set(place, refused);
      bytes += refused.getSerializedSize() - before;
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

  public Delivered fitting(Delivered delivered) {
    int bytes = delivered.getSerializedSize();
    return bytes + FRAMING_BYTES <= mostBytes
        ? delivered
        : Delivered.newBuilder()
            .setCrdt(delivered.getCrdt())
            .setNumber(delivered.getNumber())
            .setRefusal(tooLarge(bytes))
            .build();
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

  private Refusal tooLarge(int bytes) {
    return Refusal.newBuilder()
        .setReason(Refusal.Reason.TOO_LARGE)
        .setMessage("response too large: " + bytes + " bytes, the frame limit is " + mostBytes + " "
            + refusals.refusedBy(Limit.REQUEST_BYTES))
        .build();
  }
}

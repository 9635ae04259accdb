package io.miso.node.operation;

import com.google.protobuf.CodedOutputStream;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.ByteValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * The room for popped elements in a response. The response is their only copy, so the node refuses a pop that exceeds it.
 *
 * @param elementBytes the maximum {@linkplain #bytes size} of one element
 * @param totalBytes the maximum size of all elements that one call pops
 */
public record PopLimit(long elementBytes, long totalBytes) {

  /** The room that each result has for its framing, or for the error that replaces it. */
  public static final int RESULT_BYTES = 160;

  /** The room for the framing of a popped element, with a score and a rank. */
  private static final int POP_BYTES = 48;

  /** The room for the framing of a response, and for the error that replaces its delivery report. */
  private static final int RESPONSE_BYTES = 2 * RESULT_BYTES;

  /** Returns the limit for pops that each have their own response. */
  public static PopLimit ofEach(long responseBytes) {
    return new PopLimit(ofAll(responseBytes, 1).elementBytes, Long.MAX_VALUE);
  }

  /** Returns the limit for the pops among steps that share one response. */
  public static PopLimit ofAll(long responseBytes, int steps) {
    return within(responseBytes, (long) RESULT_BYTES * steps);
  }

  /** Returns the limit for the pops of a batch. They need no room for errors, because one refusal ends the whole batch. */
  public static PopLimit ofBatch(long responseBytes, List<Step> steps) {
    long reserved = 0;
    for (Step step : steps) {
      reserved += step.isPop() ? POP_BYTES : RESULT_BYTES;
    }
    return within(responseBytes, reserved);
  }

  private static PopLimit within(long responseBytes, long reserved) {
    long room = Math.max(0, responseBytes - RESPONSE_BYTES - reserved);
    return new PopLimit(room, room);
  }

  /** Returns a pop with this limit in addition to its own, and any other step unchanged. */
  public Step applyTo(Step step) {
    if (!(step instanceof Step.Change change) || !change.isPop()) {
      return step;
    }
    PopLimit own = change.popLimit() == null ? this : change.popLimit();
    return new Step.Change(
        change.update(),
        new PopLimit(
            Math.min(elementBytes, own.elementBytes), Math.min(totalBytes, own.totalBytes)));
  }

  /** Returns the part of a response that its popped elements and the reserves take; 0 if no step is a pop. */
  public static long claimedBytes(IntFunction<Step> steps, List<StepResult> results) {
    long claimed = RESPONSE_BYTES;
    boolean hasPops = false;
    for (int i = 0; i < results.size(); i++) {
      boolean isPop = steps.apply(i).isPop();
      hasPops |= isPop;
      claimed += isPop && !(results.get(i) instanceof StepResult.Refused)
          ? POP_BYTES + bytes(results.get(i))
          : RESULT_BYTES;
    }
    return hasPops ? claimed : 0;
  }

  /** Returns the size of a pop's element in the session protocol, or 0 if it has none. A relayed element is never larger. */
  public static long bytes(StepResult popped) {
    if (popped instanceof StepResult.Member member && member.item() != null) {
      return size(member.item().element());
    }
    return popped instanceof StepResult.Element element && element.value() != null
        ? size(element.value())
        : 0;
  }

  /** {@link Value#weight} is not enough, because it counts characters and omits framing. */
  private static long size(Value value) {
    long content = 0;
    if (value instanceof Value.Text text) {
      return CodedOutputStream.computeStringSize(1, text.value());
    } else if (value instanceof Value.Whole whole) {
      return CodedOutputStream.computeSInt64Size(1, whole.value());
    } else if (value instanceof Value.Real real) {
      return CodedOutputStream.computeDoubleSize(1, real.value());
    } else if (value instanceof ByteValue bytes) {
      content = bytes.length();
    } else if (value instanceof ArrayValue array) {
      for (Value element : array.elements()) {
        content += field(size(element));
      }
    } else if (value instanceof ObjectValue object) {
      for (Map.Entry<String, Value> member : object.members().entrySet()) {
        long name = CodedOutputStream.computeStringSize(1, member.getKey());
        content += field(name + field(size(member.getValue())));
      }
    }
    return field(content); // a boolean or null takes as much as an empty field
  }

  /** Returns the size of a field with its tag and length. */
  private static long field(long content) {
    return 1 + CodedOutputStream.computeUInt64SizeNoTag(content) + content;
  }
}

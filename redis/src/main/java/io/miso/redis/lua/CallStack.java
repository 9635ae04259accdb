package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The values and frames of one coroutine. A call from Lua to Lua uses no Java stack. */
final class CallStack extends HeapObject {

  static final int MAX_FRAMES = 20_000;
  private static final int INITIAL_SLOTS = 32;

  private final Meter meter;
  private final List<Frame> frames = new ArrayList<>();
  private Object[] values = new Object[INITIAL_SLOTS];
  private int top;

  CallStack(Meter meter) {
    this.meter = meter;
  }

  int top() {
    return top;
  }

  Object get(int position) {
    return values[position];
  }

  void set(int position, Object value) {
    values[position] = value;
  }

  Object peek() {
    return values[top - 1];
  }

  Object pop() {
    return values[--top];
  }

  void push(Object value) {
    if (top == values.length) {
      meter.allocate((long) top * SLOT_BYTES);
      values = Arrays.copyOf(values, top * 2);
    }
    values[top++] = value;
  }

  void pushAll(Object[] more) {
    for (Object value : more) {
      push(value);
    }
  }

  /** Replaces the topmost values by one. */
  void replace(int count, Object value) {
    top -= count - 1;
    values[top - 1] = value;
  }

  void insert(int position, Object value) {
    push(NIL);
    System.arraycopy(values, position, values, position + 1, top - 1 - position);
    values[position] = value;
  }

  /** Pops values or pushes nil until the stack has a height. */
  void setTop(int height) {
    while (top < height) {
      push(NIL);
    }
    top = height;
  }

  /** Moves the values from a position on down to another, and drops those in between. */
  void moveDown(int from, int to) {
    System.arraycopy(values, from, values, to, top - from);
    top -= from - to;
  }

  Object[] copyFrom(int position) {
    return position >= top ? Lua.NO_VALUES : Arrays.copyOfRange(values, position, top);
  }

  Object[] popFrom(int position) {
    Object[] popped = copyFrom(position);
    top = position;
    return popped;
  }

  int depth() {
    return frames.size();
  }

  Frame frame() {
    return frames.get(frames.size() - 1);
  }

  void enter(Frame frame) {
    if (frames.size() == MAX_FRAMES) {
      throw LimitExceededException.depth("function calls", MAX_FRAMES);
    }
    meter.allocate(OBJECT_BYTES);
    frames.add(frame);
  }

  Frame leave() {
    return frames.remove(frames.size() - 1);
  }

  /** Ends the current call, whose results are the values from a position on. */
  void returnFrom(int position) {
    Frame frame = leave();
    moveDown(position, frame.base - 1);
    if (frame.wanted != Instruction.ALL_VALUES) {
      setTop(frame.base - 1 + frame.wanted);
    }
  }

  /** Drops the frames and values that an error has left. */
  void unwind(int depth, int height) {
    frames.subList(depth, frames.size()).clear();
    top = height;
  }

  boolean isInBuiltin() {
    return !frames.isEmpty() && frame().closure == null;
  }

  /** Returns the frame at a level, where 0 is the current one. Returns null if there is none, or if a tail call has replaced it. */
  @Nullable
  Frame atLevel(int level) {
    long remaining = level;
    int index = frames.size() - 1;
    for (; index >= 0 && remaining > 0; index--) {
      remaining -= 1L + frames.get(index).tailCalls;
    }
    return index >= 0 && remaining == 0 ? frames.get(index) : null;
  }

  /** Returns the prefix of an error message for a level, which is empty if the level is not Lua code. */
  String where(int level) {
    Frame frame = atLevel(level);
    String position = frame == null ? null : frame.position();
    return position == null ? "" : position + ": ";
  }

  /** Returns the position of the innermost Lua function, or null. */
  @Nullable
  String innermostPosition() {
    for (int i = frames.size() - 1; i >= 0; i--) {
      String position = frames.get(i).position();
      if (position != null) {
        return position;
      }
    }
    return null;
  }

  /** Returns the origin of one of the values that the instruction at a level consumes. */
  Instruction.Origin origin(int level, int position) {
    Frame frame = atLevel(level);
    Instruction instruction = frame == null ? null : frame.instruction();
    return instruction == null ? Instruction.Origin.UNKNOWN : instruction.origin(position);
  }

  @Override
  long measure(Census census) {
    // Popped values would otherwise stay alive without being counted.
    Arrays.fill(values, top, values.length, NIL);
    long bytes = OBJECT_BYTES + census.addAll(values, values.length);
    for (Frame frame : frames) {
      bytes += OBJECT_BYTES + census.addAll(frame.varargs, frame.varargs.length);
    }
    return bytes;
  }
}

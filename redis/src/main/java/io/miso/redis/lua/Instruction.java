package io.miso.redis.lua;

import java.util.List;

/** One instruction; see {@link Op} for the meaning of the fields. Only the compiler changes it. */
public final class Instruction {

  /** The operand of a call or {@code ...} that keeps all of its values. */
  public static final int ALL_VALUES = -1;

  /** The estimated size with a share of its origins. */
  public static final int BYTES = 96;

  /**
   * The variable that a value came from, for error messages.
   *
   * @param kind such as {@code local} or {@code field}; empty if the value has no name
   */
  public record Origin(String kind, String name) {
    public static final Origin UNKNOWN = new Origin("", "?");
  }

  Op op;
  final int slot;
  final Object constant;
  final int line;
  int operand;
  private List<Origin> origins = List.of();

  public Instruction(Op op, int slot, Object constant, int line) {
    this.op = op;
    this.slot = slot;
    this.constant = constant;
    this.line = line;
  }

  public void setOperand(int operand) {
    this.operand = operand;
  }

  /** Names the values that the instruction consumes. */
  public void setOrigins(List<Origin> origins) {
    this.origins = origins;
  }

  /** Turns a call into a tail call, and leaves any other instruction unchanged. */
  public void makeTailCall() {
    if (op == Op.CALL) {
      op = Op.TAIL_CALL;
    }
  }

  Origin origin(int position) {
    return position >= 0 && position < origins.size() ? origins.get(position) : Origin.UNKNOWN;
  }
}

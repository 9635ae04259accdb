package io.miso.redis.lua;

import java.util.List;

/** The compiled code of a function. */
public final class Prototype extends HeapObject {

  /** How a function receives the arguments beyond its parameters. */
  public enum Varargs {
    NONE,
    /** As {@code ...}. The local variable {@code arg} is nil. */
    DOTS,
    /** In the local variable {@code arg}, as in Lua 5.0. */
    TABLE
  }

  final String chunkName;
  final Instruction[] code;
  final int parameters;
  final Varargs varargs;

  /** For each upvalue, a slot of the enclosing function, or the complement of the index of one of that function's upvalues. */
  final int[] captures;

  public Prototype(
      String chunkName,
      List<Instruction> code,
      int parameters,
      Varargs varargs,
      List<Integer> captures) {
    this.chunkName = chunkName;
    this.code = code.toArray(Instruction[]::new);
    this.parameters = parameters;
    this.varargs = varargs;
    this.captures = captures.stream().mapToInt(Integer::intValue).toArray();
  }

  /** Returns the estimated size in bytes, with constants and nested functions. */
  public long bytes() {
    long bytes = OBJECT_BYTES + (long) code.length * Instruction.BYTES;
    for (Instruction instruction : code) {
      if (instruction.constant instanceof Prototype nested) {
        bytes += nested.bytes();
      } else if (instruction.constant instanceof String text) {
        bytes += text.length();
      }
    }
    return bytes;
  }

  void dump(Buffer bytes) {
    bytes.addInteger(parameters, 1, true).addInteger(code.length, Integer.BYTES, true);
    for (Instruction instruction : code) {
      bytes
          .add(instruction.op.name())
          .addInteger(instruction.slot, Integer.BYTES, true)
          .addInteger(instruction.operand, Integer.BYTES, true);
      if (instruction.constant instanceof Prototype nested) {
        nested.dump(bytes);
      } else {
        bytes.add(Lua.describe(instruction.constant)).add('\0');
      }
    }
  }

  @Override
  long measure(Census census) {
    for (Instruction instruction : code) {
      census.add(instruction.constant);
    }
    return OBJECT_BYTES + (long) code.length * Instruction.BYTES;
  }
}

package io.miso.redis.lua.compiler;

import io.miso.redis.lua.Instruction;
import org.jspecify.annotations.Nullable;

/**
 * An expression whose last step may not have been emitted yet, because it could still turn out to be the target of an assignment.
 *
 * @param slot of the local variable or the table, or the index of the upvalue
 * @param name of the variable or field
 * @param table the origin of the table of a field or an index
 * @param producer the call or {@code ...}, whose number of values can still change
 */
record Operand(
    Kind kind,
    int slot,
    String name,
    Instruction.Origin table,
    @Nullable Instruction producer) {

  /** A single value that is on the stack. */
  static final Operand VALUE = variable(Kind.VALUE, 0, "?");

  enum Kind {
    VALUE,
    LOCAL,
    UPVALUE,
    GLOBAL,
    /** The table is on the stack. */
    FIELD,
    /** The table and the key are on the stack. */
    INDEX,
    CALL,
    VARARGS
  }

  static Operand variable(Kind kind, int slot, String name) {
    return new Operand(kind, slot, name, Instruction.Origin.UNKNOWN, null);
  }

  static Operand several(Kind kind, Instruction producer) {
    return new Operand(kind, 0, "?", Instruction.Origin.UNKNOWN, producer);
  }

  boolean isAssignable() {
    return kind != Kind.VALUE && producer == null;
  }

  Instruction.Origin origin() {
    return switch (kind) {
      case LOCAL -> new Instruction.Origin("local", name);
      case UPVALUE -> new Instruction.Origin("upvalue", name);
      case GLOBAL -> new Instruction.Origin("global", name);
      case FIELD, INDEX -> new Instruction.Origin("field", name);
      case VALUE, CALL, VARARGS -> Instruction.Origin.UNKNOWN;
    };
  }
}

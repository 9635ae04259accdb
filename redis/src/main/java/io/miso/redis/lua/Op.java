package io.miso.redis.lua;

import java.util.Locale;

/** The operations of the stack machine. A slot is a position relative to the first parameter of the function. */
public enum Op {
  /** Pushes the constant. */
  CONSTANT(1),
  GET_LOCAL(1),
  GET_UPVALUE(1),
  GET_GLOBAL(1),
  /** Replaces a table by its value under the constant. */
  GET_FIELD(0),
  /** Replaces a table and a key by the value. */
  GET_INDEX(-1),
  /** Replaces an object by its method and the object. */
  GET_METHOD(1),
  SET_LOCAL(-1),
  SET_UPVALUE(-1),
  SET_GLOBAL(-1),
  /** Pops a value into the table in the slot, under the constant. */
  SET_FIELD(-1),
  /** Pops a value into the table in the slot, under the key in the next slot. */
  SET_INDEX(-1),
  /** Pops values, or pushes nil, until the slot is the first free one. */
  SET_TOP(0),
  NEW_TABLE(1),
  /** Pops all values above the table in the slot into that table. The operand is the first key. */
  SET_ITEMS(-1),
  /** Pushes a closure of the constant. */
  CLOSURE(1),
  /** Pushes extra arguments. The operand is their number. */
  VARARGS(1),
  ADD(-1),
  SUB(-1),
  MUL(-1),
  DIV(-1),
  MOD(-1),
  POW(-1),
  UNM(0),
  NOT(0),
  LEN(0),
  /** Replaces the values from the slot on by their concatenation. */
  CONCAT(0),
  EQUAL(-1),
  NOT_EQUAL(-1),
  LESS(-1),
  LESS_OR_EQUAL(-1),
  GREATER(-1),
  GREATER_OR_EQUAL(-1),
  /** Continues at the operand, as all jumps do. */
  JUMP(0),
  /** Pops a value, and jumps if it is false. */
  JUMP_IF_FALSE(-1),
  /** Jumps if the top value is false, and otherwise pops it. */
  AND(-1),
  /** Jumps if the top value is true, and otherwise pops it. */
  OR(-1),
  /** Converts the start, limit and step from the slot on to numbers. */
  FOR_PREPARE(0),
  /** Pushes the next value of a numeric loop, or jumps. */
  FOR_NEXT(1),
  /** Keeps an iterator's first result as the control value, or jumps if it is nil. */
  FOR_CHECK(0),
  /** Calls the function in the slot with the values above it. The operand is the number of results. */
  CALL(0),
  /** Like {@link #CALL}, but a Lua function replaces the current one. */
  TAIL_CALL(0),
  /** Returns the values from the slot on. */
  RETURN(0);

  private final int growth;
  private final String event = "__" + name().toLowerCase(Locale.ROOT);

  Op(int growth) {
    this.growth = growth;
  }

  /** Returns the change in the height of the stack; 0 if it depends on the slot. */
  public int growth() {
    return growth;
  }

  /** Returns the name of the metamethod of an arithmetic operation. */
  String event() {
    return event;
  }
}

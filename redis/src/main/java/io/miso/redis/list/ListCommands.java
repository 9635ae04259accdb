package io.miso.redis.list;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.BLOCKING;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;
import static io.miso.redis.command.KeySpec.FIRST_TWO;

import io.miso.redis.command.CommandTable;
import io.miso.redis.command.KeySpec;
import io.miso.redis.command.Pops;

/** Defines the list commands. */
public final class ListCommands {

  private static final String PUSH =
      "All pushes stay, ordered by time, and survive a concurrent `DEL`.";
  private static final String PUSH_IF_PRESENT = "The condition is checked on this node. " + PUSH;
  private static final String REMOVAL =
      "Removes only elements that this node has seen, so concurrent insertions stay.";
  private static final String MOVE =
      "Nodes that concurrently move the same element each add it to the destination.";

  private ListCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group lists = table.group("list");
    registerReads(lists);
    registerWrites(lists);
    registerPops(lists);
    registerMoves(lists);
  }

  private static void registerReads(CommandTable.Group lists) {
    lists.read("llen", 2, FIRST, ListReads::length, "Returns the length of a list.", FAST);
    lists.read("lindex", 3, FIRST, ListReads::element, "Returns the element at an index.");
    lists.read("lrange", 4, FIRST, ListReads::range, "Returns the elements between two indexes.");
    lists.read(
        "lpos", -3, FIRST, ListReads::positions, "Returns the indexes at which an element occurs.");
  }

  private static void registerWrites(CommandTable.Group lists) {
    lists.write(
        "lpush",
        -3,
        FIRST,
        call -> ListWrites.push(call, false),
        "Adds elements at the start of a list.",
        PUSH,
        DENYOOM,
        FAST,
        BLIND);
    lists.write(
        "rpush",
        -3,
        FIRST,
        call -> ListWrites.push(call, true),
        "Adds elements at the end of a list.",
        PUSH,
        DENYOOM,
        FAST,
        BLIND);
    lists.write(
        "lpushx",
        -3,
        FIRST,
        call -> ListWrites.pushIfPresent(call, false),
        "Adds elements at the start of a list, if the list exists.",
        PUSH_IF_PRESENT,
        DENYOOM,
        FAST);
    lists.write(
        "rpushx",
        -3,
        FIRST,
        call -> ListWrites.pushIfPresent(call, true),
        "Adds elements at the end of a list, if the list exists.",
        PUSH_IF_PRESENT,
        DENYOOM,
        FAST);
    lists.write(
        "linsert",
        5,
        FIRST,
        ListWrites::insert,
        "Inserts an element before or after the first occurrence of another.",
        "All insertions stay, in the same order on every node, even if the pivot is removed concurrently.",
        DENYOOM);
    lists.write(
        "lset",
        4,
        FIRST,
        ListWrites::set,
        "Replaces the element at an index.",
        "The latest replacement of an element wins, also over a concurrent removal.",
        DENYOOM);
    lists.write(
        "lrem", 4, FIRST, ListWrites::remove, "Removes occurrences of an element.", REMOVAL);
    lists.write(
        "ltrim",
        4,
        FIRST,
        ListWrites::trim,
        "Removes the elements outside a range of indexes.",
        REMOVAL);
  }

  private static void registerPops(CommandTable.Group lists) {
    KeySpec allButLast = KeySpec.range(1, -2, 1);
    lists.write(
        "lpop",
        -2,
        FIRST,
        call -> ListPops.pop(call, false),
        "Removes and returns the first elements of a list.",
        Pops.MERGE,
        FAST);
    lists.write(
        "rpop",
        -2,
        FIRST,
        call -> ListPops.pop(call, true),
        "Removes and returns the last elements of a list.",
        Pops.MERGE,
        FAST);
    lists.write(
        "lmpop",
        -4,
        KeySpec.NONE.andCountedAt(1),
        ListPops::multiPop,
        "Pops elements from the first of several lists that exists.",
        Pops.MERGE);
    lists.write(
        "blpop",
        -3,
        allButLast,
        call -> ListPops.blockingPop(call, false),
        "Pops the first element of one of several lists, or waits for one.",
        Pops.MERGE,
        BLOCKING);
    lists.write(
        "brpop",
        -3,
        allButLast,
        call -> ListPops.blockingPop(call, true),
        "Pops the last element of one of several lists, or waits for one.",
        Pops.MERGE,
        BLOCKING);
    lists.write(
        "blmpop",
        -5,
        KeySpec.NONE.andCountedAt(2),
        ListPops::multiPop,
        "Pops elements from the first of several lists that exists, or waits for one.",
        Pops.MERGE,
        BLOCKING);
  }

  private static void registerMoves(CommandTable.Group lists) {
    lists.write(
        "lmove",
        5,
        FIRST_TWO,
        ListPops::move,
        "Moves an element from an end of one list to an end of another.",
        MOVE,
        DENYOOM);
    lists.write(
        "blmove",
        6,
        FIRST_TWO,
        ListPops::move,
        "Moves an element from an end of one list to an end of another, or waits for one.",
        MOVE,
        DENYOOM,
        BLOCKING);
    lists.write(
        "rpoplpush",
        3,
        FIRST_TWO,
        ListPops::moveLastToFirst,
        "Moves the last element of one list to the start of another.",
        MOVE,
        DENYOOM);
    lists.write(
        "brpoplpush",
        4,
        FIRST_TWO,
        ListPops::moveLastToFirst,
        "Moves the last element of one list to the start of another, or waits for one.",
        MOVE,
        DENYOOM,
        BLOCKING);
  }
}

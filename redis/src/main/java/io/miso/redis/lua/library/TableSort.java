package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Args;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Vm;

/** {@code table.sort}: a quicksort with the median of three as its pivot, which leaves equal items in the same order as C Lua. */
final class TableSort {

  private final Vm vm;
  private final LuaTable table;
  private final Object order;

  private TableSort(Vm vm, LuaTable table, Object order) {
    this.vm = vm;
    this.table = table;
    this.order = order;
  }

  static Object sort(Args args) {
    LuaTable table = args.table(1);
    new TableSort(args.vm(), table, args.get(2) == NIL ? NIL : args.function(2))
        .sort(1, table.length());
    return Lua.results();
  }

  /** Sorts an inclusive range. Only the smaller part is sorted recursively, so the depth is logarithmic. */
  private void sort(int first, int last) {
    int low = first;
    int high = last;
    while (low < high) {
      orderEndsAndMiddle(low, high);
      if (high - low <= 2) {
        return;
      }
      int pivot = partition(low, high);
      if (pivot - low < high - pivot) {
        sort(low, pivot - 1);
        low = pivot + 1;
      } else {
        sort(pivot + 1, high);
        high = pivot - 1;
      }
    }
  }

  private void orderEndsAndMiddle(int low, int high) {
    swapIfBefore(high, low);
    int middle = (low + high) >>> 1;
    if (middle != low && !swapIfBefore(middle, low)) {
      swapIfBefore(high, middle);
    }
  }

  /** Returns the final position of the pivot. */
  private int partition(int low, int high) {
    swap((low + high) >>> 1, high - 1);
    Object pivot = table.get(high - 1);
    int up = low;
    int down = high - 1;
    while (true) {
      while (isBefore(table.get(++up), pivot)) {
        requireConsistent(up <= high);
      }
      while (isBefore(pivot, table.get(--down))) {
        requireConsistent(down >= low);
      }
      if (down < up) {
        swap(high - 1, up);
        return up;
      }
      swap(up, down);
    }
  }

  private static void requireConsistent(boolean isInRange) {
    if (!isInRange) {
      throw new LuaError("invalid order function for sorting");
    }
  }

  private boolean swapIfBefore(int one, int other) {
    boolean isBefore = isBefore(table.get(one), table.get(other));
    if (isBefore) {
      swap(one, other);
    }
    return isBefore;
  }

  private boolean isBefore(Object left, Object right) {
    vm.meter().work(1);
    return order == NIL
        ? vm.operators().less(left, right)
        : Lua.isTrue(vm.callForValue(order, left, right));
  }

  private void swap(int one, int other) {
    Object value = table.get(one);
    table.set(one, table.get(other));
    table.set(other, value);
  }
}

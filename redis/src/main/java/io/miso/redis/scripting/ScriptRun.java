package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.EventClass;
import io.miso.redis.command.Flag;
import io.miso.redis.context.KeyspaceListener;
import io.miso.redis.context.ServerContext;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.Vm;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;

/** One run of a script or function: its arguments, and the commands that it calls. */
final class ScriptRun {

  private static final int FIRST_KEY = 3;

  /** The estimated memory that a transaction needs for a write, besides the arguments. */
  private static final int WRITE_BYTES = 128;

  final Call call;
  final Watchdog watchdog;
  private final int keyCount;
  private final Call.Invoker invoker;
  private final boolean reportsMisses;

  /** The protocol of the commands that the script calls. */
  int protocol = 2;

  ScriptRun(ServerContext context, Call call, int keyCount, boolean isReadOnly) {
    this.call = call;
    this.watchdog = new Watchdog(context, call);
    this.keyCount = keyCount;
    invoker = call.invoker(isReadOnly);
    KeyspaceListener listener = context.keyspaceListener();
    reportsMisses = listener != null && listener.wants(call.db().object(), EventClass.KEY_MISS);
  }

  /** Checks the number of keys of {@code EVAL} or {@code FCALL}, and returns it. */
  static int keyCount(Call call, long count) {
    if (count > call.size() - FIRST_KEY) {
      throw new RedisException("ERR Number of keys can't be greater than number of args");
    } else if (count < 0) {
      throw new RedisException("ERR Number of keys can't be negative");
    }
    return (int) count;
  }

  LuaTable keys(Vm vm) {
    return strings(vm, FIRST_KEY, FIRST_KEY + keyCount);
  }

  LuaTable arguments(Vm vm) {
    return strings(vm, FIRST_KEY + keyCount, call.size());
  }

  private LuaTable strings(Vm vm, int from, int until) {
    LuaTable table = vm.newTable();
    for (int i = from; i < until; i++) {
      vm.meter().allocateString(call.arg(i).length);
      table.initialize(i - from + 1, call.text(i));
    }
    return table;
  }

  /** Executes a command. The memory of a write, message or event counts until the script ends, because the transaction keeps it. */
  Reply invoke(byte[][] args, Meter meter) {
    meter.checkTime();
    Command command = call.find(args);
    if (command != null && leavesEffects(command)) {
      long bytes = WRITE_BYTES;
      for (byte[] arg : args) {
        bytes += arg.length + Long.BYTES;
      }
      meter.allocateForRun(bytes);
    }
    return invoker.invoke(args, protocol);
  }

  private boolean leavesEffects(Command command) {
    return command.has(Flag.WRITE)
        || command.has(Flag.PUBSUB)
        || (reportsMisses && command.has(Flag.READONLY));
  }
}

package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.LogRun;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Set;

/** The subcommands of {@code XGROUP}, and {@code XACK}. */
final class GroupCommands {
  private static final int FIRST_OPTION = 5;

  /** The options of {@code CREATE} and {@code SETID}. */
  private record Options(boolean makesStream, long entriesRead) {
    static Options parse(Call call, boolean isCreation) {
      boolean makesStream = false;
      long entriesRead = LogGroup.UNKNOWN;
      int index = FIRST_OPTION;
      while (index < call.size()) {
        String option = call.option(index++);
        if (isCreation && option.equals("mkstream")) {
          makesStream = true;
        } else if (option.equals("entriesread") && index < call.size()) {
          entriesRead = call.integer(index++);
          if (entriesRead < LogGroup.UNKNOWN) {
            throw new RedisException("ERR value for ENTRIESREAD must be positive or -1");
          }
        } else {
          throw StreamReplies.subcommandSyntax(call);
        }
      }
      return new Options(makesStream, entriesRead);
    }
  }

  private GroupCommands() {}

  private static AppendLog stream(Call call, boolean mayBeMissing) {
    AppendLog log = call.db().get(call.key(2), AppendLog.empty());
    if (!log.isLive() && !mayBeMissing) {
      throw new RedisException(
          "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
              + " to use the MKSTREAM option to create an empty stream automatically.");
    }
    return log;
  }

  private static ConsumerGroup existing(Call call) {
    stream(call, false);
    return ConsumerGroup.ofSubcommand(call);
  }

  private static void requireAtMost(int optionArguments, Call call) {
    if (call.size() > FIRST_OPTION + optionArguments) {
      throw StreamReplies.subcommandSyntax(call);
    }
  }

  static Reply create(Call call) {
    Options options = Options.parse(call, true);
    AppendLog log = stream(call, options.makesStream());
    requireAtMost(3, call);
    LogId after = call.text(4).equals("$") ? null : StreamIds.exact(call.text(4));
    ConsumerGroup.requireValidName("group", call.text(3));
    ConsumerGroup group = new ConsumerGroup(call.db(), call.key(2), call.text(3));
    if (group.exists()) {
      throw new RedisException("BUSYGROUP Consumer Group name already exists");
    }
    if (log.groups().size() >= ConsumerGroup.MAX_GROUPS) {
      throw ConsumerGroup.tooManyGroups();
    }
    group.create(after, options.entriesRead());
    call.notify(EventClass.STREAM, "xgroup-create", call.key(2));
    return Reply.OK;
  }

  static Reply setId(Call call) {
    Options options = Options.parse(call, false);
    ConsumerGroup group = existing(call);
    requireAtMost(2, call);
    LogId after = call.text(4).equals("$") ? null : StreamIds.bound(call.text(4), 0);
    group.edit((state, writer) -> state.moveTo(writer, after, options.entriesRead()));
    call.notify(EventClass.STREAM, "xgroup-setid", call.key(2));
    return Reply.OK;
  }

  static Reply setUnread(Call call) {
    List<LogRun> runs = UnreadRuns.parse(call, 4);
    existing(call).edit((state, writer) -> state.markUnread(writer, runs));
    call.notify(EventClass.STREAM, "xgroup-setid", call.key(2));
    return Reply.OK;
  }

  static Reply destroy(Call call) {
    stream(call, false);
    ConsumerGroup group = new ConsumerGroup(call.db(), call.key(2), call.text(3));
    if (!group.exists()) {
      return Reply.ZERO;
    }
    group.edit(LogGroup::remove);
    call.notify(EventClass.STREAM, "xgroup-destroy", call.key(2));
    return Reply.ONE;
  }

  static Reply createConsumer(Call call) {
    ConsumerGroup group = existing(call);
    String consumer = call.text(4);
    if (group.state().consumer(consumer) != null) {
      return Reply.ZERO;
    }
    group.admit(consumer);
    group.touch(call, consumer, false);
    return Reply.ONE;
  }

  static Reply deleteConsumer(Call call) {
    ConsumerGroup group = existing(call);
    String consumer = call.text(4);
    int pending = group.state().pendingOf(consumer, LogId.MIN, LogId.MAX).size();
    if (pending > 0 || group.state().consumer(consumer) != null) {
      group.edit((state, writer) -> state.removeConsumer(writer, consumer));
      call.notify(EventClass.STREAM, "xgroup-delconsumer", call.key(2));
    }
    return Reply.of(pending);
  }

  static Reply acknowledge(Call call) {
    ConsumerGroup group = new ConsumerGroup(call.db(), call.key(1), call.text(2));
    if (!group.exists()) {
      return Reply.ZERO;
    }
    Set<LogId> ids = StreamIds.allFrom(call, 3);
    LogGroup state = group.state();
    ids.removeIf(id -> state.pending(id, id).isEmpty());
    group.acknowledge(ids);
    return Reply.of(ids.size());
  }
}

package io.miso.redis.pubsub;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.node.replication.broadcast.Message;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.context.InfoFigures;
import io.miso.redis.context.ServerContext;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** The pub/sub commands. Channels belong to the client's function, and not to a database. */
public final class PubSubCommands {
  private static final String RECEIVES =
      "Receives the messages that are published on this node, on connected nodes and in other sites, at most once.";
  private static final String LOCAL = "Affects only this connection.";
  private static final String SENDS =
      "Reaches subscribers on this node, on connected nodes and in other sites, at most once, in the order of this node's calls, and after its earlier writes unless the peer is far behind. The result counts the subscribers on this node and on the connected nodes of its site.";
  private static final String COUNTS = "Covers this node and the connected nodes of its site.";
  private static final int MESSAGE_OVERHEAD_BYTES = 200;
  private static final List<String> HELP = List.of(
      "PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
      "CHANNELS [<pattern>]",
      "    List the channels that have subscribers on any connected node of this site.",
      "NUMPAT",
      "    Count the distinct patterns that have subscribers.",
      "NUMSUB [<channel> ...]",
      "    Count the subscribers of each channel, without those of patterns.",
      "SHARDCHANNELS [<pattern>]",
      "    Like CHANNELS, for shard channels.",
      "SHARDNUMSUB [<shardchannel> ...]",
      "    Like NUMSUB, for shard channels.",
      "HELP",
      "    Print this help.");

  /** The size of the messages that wait for the commit of one transaction. */
  private static final class Unsent {
    private long bytes;
  }

  private final ServerContext context;
  private final Subscriptions subscriptions;

  private PubSubCommands(ServerContext context) {
    this.context = context;
    this.subscriptions = new Subscriptions(context);
  }

  /** Adds the commands, and the parameter {@code notify-keyspace-events}. */
  public static void register(ServerContext context) {
    PubSubCommands commands = new PubSubCommands(context);
    CommandTable.Group group = context.table().group("pubsub");
    commands.addSubscribing(group, "", Family.CHANNELS, "channels");
    commands.addSubscribing(group, "p", Family.PATTERNS, "patterns of channels");
    commands.addSubscribing(group, "s", Family.SHARD_CHANNELS, "shard channels");
    commands.addPublishing(group);
    commands.addIntrospection(group);
    commands.addFigures();
    context.addMovableState(commands.subscriptions);
    KeyspaceEvents.register(context, commands.subscriptions);
    context.onStart(() -> context.node().broadcasts().listen(commands::received));
    context.onStop(() -> context.node().broadcasts().listen(null));
  }

  private void addSubscribing(
      CommandTable.Group group, String prefix, Family family, String topics) {
    KeySpec keys = family == Family.SHARD_CHANNELS ? KeySpec.ALL : KeySpec.NONE;
    group.add(
        prefix + "subscribe",
        -2,
        keys,
        call -> SubscriptionChanges.subscribe(subscriptions, family, call),
        "Subscribes to " + topics + ".",
        RECEIVES,
        Flag.PUBSUB,
        Flag.NOSCRIPT);
    group.add(
        prefix + "unsubscribe",
        -1,
        keys,
        call -> SubscriptionChanges.unsubscribe(subscriptions, family, call),
        "Unsubscribes from some or all " + topics + ".",
        LOCAL,
        Flag.PUBSUB,
        Flag.NOSCRIPT);
  }

  private void addPublishing(CommandTable.Group group) {
    group.add(
        "publish",
        3,
        KeySpec.NONE,
        call -> publish(call, Family.CHANNELS),
        "Sends a message to the subscribers of a channel.",
        SENDS,
        Flag.PUBSUB,
        Flag.FAST,
        Flag.MAY_REPLICATE);
    group.add(
        "spublish",
        3,
        KeySpec.FIRST,
        call -> publish(call, Family.SHARD_CHANNELS),
        "Sends a message to the subscribers of a shard channel.",
        SENDS,
        Flag.PUBSUB,
        Flag.FAST,
        Flag.MAY_REPLICATE);
  }

  private void addIntrospection(CommandTable.Group group) {
    group.add(
        "pubsub|channels",
        -2,
        KeySpec.NONE,
        call -> channels(call, Family.CHANNELS),
        "Lists the channels that have subscribers.",
        COUNTS,
        Flag.PUBSUB);
    group.add(
        "pubsub|shardchannels",
        -2,
        KeySpec.NONE,
        call -> channels(call, Family.SHARD_CHANNELS),
        "Lists the shard channels that have subscribers.",
        COUNTS,
        Flag.PUBSUB);
    group.add(
        "pubsub|numsub",
        -2,
        KeySpec.NONE,
        call -> counts(call, Family.CHANNELS),
        "Returns the number of subscribers of each channel.",
        COUNTS,
        Flag.PUBSUB);
    group.add(
        "pubsub|shardnumsub",
        -2,
        KeySpec.NONE,
        call -> counts(call, Family.SHARD_CHANNELS),
        "Returns the number of subscribers of each shard channel.",
        COUNTS,
        Flag.PUBSUB);
    group.add(
        "pubsub|numpat",
        2,
        KeySpec.NONE,
        call -> Reply.of(
            audience(call).names(call.client().function(), Family.PATTERNS).size()),
        "Returns the number of distinct patterns that have subscribers.",
        COUNTS,
        Flag.PUBSUB);
    group.add(
        "pubsub|help",
        2,
        KeySpec.NONE,
        call -> new Reply.Array(HELP.stream().map(Reply.Status::new).toList()),
        "Lists the subcommands.",
        LOCAL);
  }

  private void addFigures() {
    InfoFigures info = context.info();
    info.add(
        "stats",
        "pubsub_channels",
        function -> subscriptions.names(function, Family.CHANNELS).size());
    info.add(
        "stats",
        "pubsub_patterns",
        function -> subscriptions.names(function, Family.PATTERNS).size());
    info.add(
        "stats",
        "pubsubshard_channels",
        function -> subscriptions.names(function, Family.SHARD_CHANNELS).size());
    info.add(
        "stats", "pubsub_lost_messages", function -> context.node().broadcasts().lostMessages());
  }

  /** A primary has all subscribers of its function. */
  private Audience audience(Call call) {
    boolean hasPrimary = context.node().primaries().hasPrimary(call.client().function());
    return new Audience(
        subscriptions, hasPrimary ? List.of() : context.node().broadcasts().peers());
  }

  private Reply publish(Call call, Family family) {
    Message message =
        new Message(family.validTopic(call, 1), UnsafeByteOperations.unsafeWrap(call.arg(2)));
    if (call.isNested()) {
      Unsent unsent = call.attachment(Unsent.class, Unsent::new);
      long bytes = unsent.bytes + MESSAGE_OVERHEAD_BYTES + call.arg(1).length + call.arg(2).length;
      if (bytes > context.settings().clientBufferBytes()) {
        throw new RedisException(
            "ERR the messages of this transaction are too large (setting miso.redis.client-buffer)");
      }
      unsent.bytes = bytes;
    }
    Audience audience = audience(call);
    long remote = audience.remoteReceivers(message.channel());
    call.afterCommit(() -> {
      subscriptions.deliver(message);

      // With failover, all subscribers are here, and no message may bypass the gate.
      if (!context.node().primaries().route(message.channel().function()).hasFailover()) {
        context.node().broadcasts().publish(message, remote > 0);
      }
    });
    return Reply.of(audience.localReceivers(message.channel()) + remote);
  }

  private void received(List<Message> messages, Runnable handled) {
    context.execute(() -> {
      messages.forEach(subscriptions::deliver);
      handled.run();
    });
  }

  private Reply channels(Call call, Family family) {
    if (call.size() > 3) {
      throw new RedisException("ERR unknown subcommand or wrong number of arguments for '"
          + call.text(1) + "'. Try PUBSUB HELP.");
    }
    Glob pattern = call.size() == 3 ? Glob.of(call.arg(2)) : null;
    return new Reply.Array(audience(call).names(call.client().function(), family).stream()
        .map(ByteString::toByteArray)
        .filter(name -> pattern == null || pattern.matches(name))
        .map(Reply::bulk)
        .toList());
  }

  private Reply counts(Call call, Family family) {
    Audience audience = audience(call);
    List<Reply> counts = new ArrayList<>();
    for (int i = 2; i < call.size(); i++) {
      counts.add(Reply.bulk(call.arg(i)));
      counts.add(Reply.of(audience.subscribers(family.topic(call, i))));
    }
    return new Reply.Array(counts);
  }
}

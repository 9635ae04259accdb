package io.miso.node.simulation.fleet;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.TopicKind;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.broadcast.Message;
import io.miso.node.replication.broadcast.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Publishes on a channel that is named like each object. Messages must arrive at most once, in order, and only within the grant. Without faults, all must arrive. */
final class Messages implements Activity {
  private static final int BURSTS = 4;
  private static final int BURST_SIZE = 3;
  private static final long DELIVERY_MS = 5_000;

  private record Sent(Node origin, ObjectKey channel, Set<Machine> receivers) {}

  private final Fleet fleet;
  private final Placement placement;

  /** The payload of a message is its index. */
  private final List<Sent> published = new ArrayList<>();

  Messages(Fleet fleet, Placement placement) {
    this.fleet = fleet;
    this.placement = placement;
  }

  private static Topic topic(ObjectKey channel) {
    return new Topic(
        Fleet.FUNCTION, TopicKind.TOPIC_KIND_CHANNEL, ByteString.copyFromUtf8(channel.objectId()));
  }

  private static Broadcasts broadcasts(Node node) {
    return node.lives().node().replication().table().broadcasts();
  }

  /** A site also asks for its neighbour's channel, which it must not get. */
  private Set<ObjectKey> subscriptions(Site site) {
    Set<ObjectKey> channels = new LinkedHashSet<>(placement.writtenBy(site));
    RandomTree.SHARED.forEach(prefix -> channels.add(Placement.object(prefix)));
    channels.add(Placement.object(fleet.sites.get(fleet.sites.size() - 1).prefix()));
    return channels;
  }

  @Override
  public void started(Node node) {
    if (!node.machine.runsFunction) {
      return;
    }
    Map<Node, Integer> latest = new HashMap<>();
    // A restarted node has other subscribers, which may get a message that is still in flight, even
    // its own.
    Set<ByteString> seen = new HashSet<>();
    broadcasts(node).listen((messages, handled) -> {
      fleet
          .variant
          .messages(messages)
          .forEach(message -> received(node, message, seen.add(message.payload()), latest));
      node.later(0, handled);
    });
    subscriptions(node.machine.site)
        .forEach(channel -> broadcasts(node).setSubscribers(topic(channel), 1));
  }

  private void received(Node node, Message message, boolean isFirst, Map<Node, Integer> latest) {
    Machine machine = node.machine;
    int index = Integer.parseInt(message.payload().toStringUtf8());
    Sent sent = published.get(index);
    Machine origin = sent.origin().machine;
    Integer before = latest.put(sent.origin(), index);
    fleet.count("messages received");
    sent.receivers().add(machine);
    fleet.check(
        isFirst && !node.equals(sent.origin()),
        "{} gets message {} of {} twice",
        machine,
        index,
        origin);
    fleet.check(
        before == null || before <= index,
        "{} gets message {} of {} out of order, after {}",
        machine,
        index,
        origin,
        before);
    fleet.check(
        placement.sites(sent.channel()).contains(machine.site),
        "{} gets a message on {}, which is outside its grant",
        machine,
        sent.channel());
  }

  @Override
  public void step(Node node, ObjectKey channel) {
    for (int i = 0; i < BURST_SIZE; i++) {
      ByteString payload = ByteString.copyFromUtf8(String.valueOf(published.size()));
      published.add(new Sent(node, channel, new HashSet<>()));
      broadcasts(node).publish(new Message(topic(channel), payload), fleet.random.nextBoolean());
    }
  }

  @Override
  public void checkAtRest() {
    int first = published.size();
    for (int i = 0; i < BURSTS; i++) {
      Machine origin = fleet.anyOf(fleet.callers());
      step(origin.running(), fleet.anyOf(placement.writtenBy(origin.site)));
    }
    fleet.pass(DELIVERY_MS);
    for (int index = first; index < published.size(); index++) {
      Sent sent = published.get(index);
      for (Machine machine : placement.machines(sent.channel())) {
        fleet.check(
            !machine.runsFunction
                || machine == sent.origin().machine
                || !subscriptions(machine.site).contains(sent.channel())
                || sent.receivers().contains(machine),
            "{} misses message {} of {} on {} although there is no fault",
            machine,
            index,
            sent.origin().machine,
            sent.channel());
      }
    }
  }
}

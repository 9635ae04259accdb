package io.miso.node.replication.broadcast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.Broadcast;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SubscriberCount;
import io.miso.grpc.replication.v1.TopicKind;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.identity.NodeId;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BroadcastLinkTest {
  private static final int PENDING_BYTES = 1 << 20;
  private static final int MAX_FRAME_BYTES = 64 * 1024;
  private static final Topic NEWS = topic("news");

  private final Broadcasts sender = new Broadcasts();
  private final Broadcasts receiver = new Broadcasts();
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final Deque<PeerFrame> frames = new ArrayDeque<>();
  private final Deque<PeerFrame> confirmations = new ArrayDeque<>();
  private final Deque<Runnable> barriers = new ArrayDeque<>();
  private final List<Duration> pauses = new ArrayList<>();
  private final BroadcastLink outgoing = open(sender, null, frames);
  private final BroadcastLink incoming = open(receiver, null, confirmations);
  private final List<Message> received = new ArrayList<>();

  BroadcastLinkTest() {
    receiver.listen((messages, handled) -> {
      received.addAll(messages);
      handled.run();
    });
  }

  private BroadcastLink open(Broadcasts node, @Nullable SiteLink uplink, Deque<PeerFrame> stream) {
    return BroadcastLink.open(
        node,
        new BroadcastLink.Target(
            new Neighbour(new NodeId(1, 1), uplink),
            MAX_FRAME_BYTES,
            "shop"::equals,
            tasks::add,
            stream::add,
            (functions, done) -> barriers.add(done),
            (delay, action) -> pauses.add(delay)),
        PENDING_BYTES);
  }

  private static Topic topic(String name) {
    return new Topic("shop", TopicKind.TOPIC_KIND_CHANNEL, ByteString.copyFromUtf8(name));
  }

  private static Message message(int number, int bytes) {
    return new Message(NEWS, ByteString.copyFromUtf8(number + " ".repeat(bytes)));
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void exchange() {
    for (runTasks(); !frames.isEmpty() || !confirmations.isEmpty(); runTasks()) {
      if (frames.isEmpty()) {
        outgoing.confirmed(confirmations.remove().getBroadcastHandled());
      } else {
        assertThat(frames.element().getSerializedSize()).isLessThan(MAX_FRAME_BYTES);
        receive(incoming, frames.remove().getBroadcast());
      }
    }
  }

  private static void receive(BroadcastLink link, Broadcast frame) {
    assertThatCode(() -> link.received(frame)).doesNotThrowAnyException();
  }

  /** Returns an uplink whose child may write {@code own/}, and read {@code all/} too. */
  private static SiteLink uplink(boolean isToParent, String site, long bytesPerSecond) {
    return new SiteLink(
        isToParent,
        site,
        new Grant(Set.of("shop"), new Prefixes(List.of("all/")), new Prefixes(List.of("own/"))),
        new UplinkTerms(
            Duration.ZERO, Duration.ofSeconds(50), Duration.ofSeconds(7), bytesPerSecond, false));
  }

  private static Broadcast frameOf(long sequence, String channel, long number) {
    Message message = new Message(topic(channel), ByteString.copyFromUtf8("" + number));
    return Broadcast.newBuilder()
        .setSequence(sequence)
        .addMessages(new Envelope(message, 7, number, "", 0, false).encode())
        .build();
  }

  @Test
  void child_cannotPublishOnAChannelThatItMayOnlyRead_andIsToldOfNoSubscribers() {
    Deque<PeerFrame> toChild = new ArrayDeque<>();
    receiver.setSubscribers(topic("all/news"), 1);
    BroadcastLink child = open(receiver, uplink(false, "a", 0), toChild);
    receiver.setSubscribers(topic("own/news"), 1);

    assertThatThrownBy(() -> child.received(frameOf(1, "all/news", 1)))
        .isInstanceOf(MalformedStateException.class);

    runTasks();
    assertThat(received).isEmpty();
    assertThat(toChild).isEmpty();
  }

  @Test
  void twoUplinksOfOneSite_deliverAMessageOnce_andAnotherSiteCannotSuppressIt() {
    receive(open(receiver, uplink(false, "b", 0), new ArrayDeque<>()), frameOf(1, "own/x", 99));
    BroadcastLink one = open(receiver, uplink(false, "a", 0), new ArrayDeque<>());
    BroadcastLink other = open(receiver, uplink(false, "a", 0), new ArrayDeque<>());

    receive(one, frameOf(1, "own/x", 2));
    receive(other, frameOf(1, "own/x", 1));
    receive(other, frameOf(2, "own/x", 2));
    receive(other, frameOf(3, "own/x", 3));

    assertThat(received).map(each -> each.payload().toStringUtf8()).containsExactly("99", "2", "3");
  }

  @Test
  void childWithTooManySubscriptions_wantsEverything_andCostsNoMoreMemory() {
    BroadcastLink child = open(receiver, uplink(false, "a", 0), new ArrayDeque<>());
    Broadcast.Builder frame = Broadcast.newBuilder().setSequence(1);
    IntStream.range(0, 10_000)
        .forEach(i -> frame.addCounts(SubscriberCount.newBuilder()
            .setFunction("shop")
            .setKind(TopicKind.TOPIC_KIND_WANTED_NAME)
            .setName(ByteString.copyFromUtf8("all/" + i))
            .setSubscribers(1)));

    receive(child, frame.build());

    assertThat(child.theirs.weight()).isLessThan(Subscribers.MAX_BYTES_PER_CHILD + 1_000);
    assertThat(child.wants(topic("all/9999"))).isTrue();
    receive(child, Broadcast.newBuilder().setSequence(2).setReplacesCounts(true).build());
    assertThat(child.wants(topic("all/1"))).isFalse();
  }

  @Test
  void childWithOneHugeSubscription_doesNotUseUpTheLimitOfTheOthers() {
    SiteLink unrestricted =
        new SiteLink(false, "a", Grant.ALL, uplink(false, "a", 0).terms());
    BroadcastLink child = open(receiver, unrestricted, new ArrayDeque<>());
    BroadcastLink other = open(receiver, uplink(false, "b", 0), new ArrayDeque<>());

    receive(child, interestIn("f".repeat(6 << 20), "all/news"));
    receive(other, interestIn("shop", "all/news"));

    assertThat(child.theirs.weight()).isLessThanOrEqualTo(Subscribers.MAX_BYTES_PER_CHILD);
    assertThat(other.wants(topic("all/news"))).isTrue();
    assertThat(other.wants(topic("all/other"))).isFalse();
  }

  private static Broadcast interestIn(String function, String channel) {
    return Broadcast.newBuilder()
        .setSequence(1)
        .addCounts(SubscriberCount.newBuilder()
            .setFunction(function)
            .setKind(TopicKind.TOPIC_KIND_WANTED_NAME)
            .setName(ByteString.copyFromUtf8(channel))
            .setSubscribers(1))
        .build();
  }

  @Test
  void uplinkWithABandwidthLimit_leavesHalfOfItToReplication() {
    Deque<PeerFrame> toParent = new ArrayDeque<>();
    open(sender, uplink(true, "cloud", 1_024), toParent);
    for (int i = 0; i < 2; i++) {
      sender.publish(message(i, 1_024), false);
      runTasks();
    }

    assertThat(toParent).hasSize(1);
    assertThat(pauses.get(0)).isBetween(Duration.ofMillis(2_000), Duration.ofMillis(2_200));
  }

  @Test
  void peerThatDoesNotConfirm_getsOneWindow_andTheOverflowIsCounted() {
    List<Message> published =
        IntStream.range(0, 2_000).mapToObj(i -> message(i, 1_000)).toList();
    for (Message each : published) {
      sender.publish(each, false);
      runTasks();
    }

    assertThat(frames.stream().mapToInt(PeerFrame::getSerializedSize).sum())
        .isLessThan(PENDING_BYTES / 4);
    exchange();
    assertThat(sender.lostMessages()).isPositive().isEqualTo(published.size() - received.size());
    assertThat(received).isEqualTo(published.subList(0, received.size()));
  }

  @Test
  void messageThatIsTooLarge_isCountedAndDoesNotHoldUpTheNext() {
    sender.publish(message(1, MAX_FRAME_BYTES), false);
    sender.publish(message(2, 1), false);
    exchange();

    assertThat(received).containsExactly(message(2, 1));
    assertThat(sender.lostMessages()).isEqualTo(1);
  }

  @Test
  void messageOfAFunctionThatThePeerLacks_isNotSent() {
    sender.publish(
        new Message(new Topic("other", NEWS.kind(), NEWS.name()), ByteString.EMPTY), false);
    runTasks();

    assertThat(frames).isEmpty();
  }

  @Test
  void messagesThatFollowWrites_waitInOrder_andShareTheNextBarrier() {
    List<Message> published = IntStream.range(0, 6).mapToObj(i -> message(i, 1)).toList();
    for (int i = 0; i < published.size(); i++) {
      sender.publish(published.get(i), i % 2 == 1);
      exchange();
    }
    assertThat(received).isEqualTo(published.subList(0, 1));

    barriers.remove().run();
    exchange();
    assertThat(received).isEqualTo(published.subList(0, 2));

    barriers.remove().run();
    exchange();
    assertThat(received).isEqualTo(published);
    assertThat(barriers).isEmpty();
  }

  @Test
  void subscriberCounts_doNotWaitForABarrier() {
    sender.publish(message(1, 1), true);
    sender.setSubscribers(NEWS, 1);
    exchange();

    assertThat(received).isEmpty();
    assertThat(receiver.peers().get(0).get(NEWS)).isEqualTo(1);
  }

  @Test
  void duplicatedFrame_isDeliveredOnce() {
    sender.publish(message(1, 1), false);
    runTasks();
    frames.add(frames.element());
    exchange();

    assertThat(received).hasSize(1);
  }

  @Test
  void countsThatChangeFasterThanTheyAreSent_areReplacedAndEndUpExact() {
    sender.setSubscribers(topic("removed"), 1);
    sender.setSubscribers(NEWS, 2);
    exchange();
    sender.setSubscribers(topic("removed"), 0);
    for (int i = 0; i < 10_000; i++) {
      sender.setSubscribers(topic("reply" + i), 1);
      sender.setSubscribers(topic("reply" + i), 0);
    }
    runTasks();

    assertThat(frames.element().getBroadcast().getReplacesCounts()).isTrue();
    exchange();
    assertThat(receiver.peers().get(0).of("shop", NEWS.kind()))
        .hasSize(1)
        .containsEntry(NEWS.name(), 2);
  }

  @Test
  void closedLink_forgetsThePeerAndCountsItsUndeliveredMessages() {
    sender.publish(message(1, 1), false);
    runTasks();
    sender.publish(message(2, 1), false);
    outgoing.close();
    runTasks();

    assertThat(frames).hasSize(1);
    assertThat(sender.peers()).isEmpty();
    assertThat(sender.lostMessages()).isEqualTo(2);
  }
}

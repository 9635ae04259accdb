package io.miso.node.replication.broadcast;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.TopicKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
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
  private final BroadcastLink outgoing = open(sender, frames);
  private final BroadcastLink incoming = open(receiver, confirmations);
  private final List<Message> received = new ArrayList<>();

  BroadcastLinkTest() {
    receiver.listen((messages, handled) -> {
      received.addAll(messages);
      handled.run();
    });
  }

  private BroadcastLink open(Broadcasts node, Deque<PeerFrame> stream) {
    return BroadcastLink.open(
        node,
        new BroadcastLink.Target(
            MAX_FRAME_BYTES,
            "shop"::equals,
            tasks::add,
            stream::add,
            (functions, done) -> barriers.add(done)),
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
        incoming.received(frames.remove().getBroadcast());
      }
    }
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

package io.miso.node.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.grpc.replication.v1.CallFrame;
import io.miso.grpc.replication.v1.CallMessage;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.primary.PeerLink;
import io.miso.node.settings.ClientMemory;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class CallChannelTest {
  private static final int MAX_MESSAGE_BYTES = 3 << 20;

  private final ClientMemory.Account memory = new ClientMemory().open(16 << 20);
  private final Queue<CallFrame> forth = new ArrayDeque<>();
  private final Queue<CallFrame> back = new ArrayDeque<>();
  private final CallChannel sender = new CallChannel(forth::add, memory, MAX_MESSAGE_BYTES);
  private final CallChannel receiver = new CallChannel(back::add, memory, MAX_MESSAGE_BYTES);

  private static CallMessage message(int bytes) {
    return CallMessage.newBuilder()
        .setCall(RelayedCall.newBuilder().setName("x".repeat(bytes)))
        .build();
  }

  private List<CallMessage> transfer() throws IOException {
    List<CallMessage> received = new ArrayList<>();
    for (sender.flush(); !forth.isEmpty(); sender.flush()) {
      assertThat(forth)
          .hasSizeLessThanOrEqualTo(PeerLink.WINDOW_CALL_FRAMES)
          .allMatch(frame -> frame.getSerializedSize() < 2 * CallChannel.FRAME_BYTES);
      received.addAll(receiver.receive(forth.remove()));
      receiver.flush();
      while (!back.isEmpty()) {
        sender.receive(back.remove());
      }
    }
    return received;
  }

  @Test
  void messagesArriveInOrder_withinTheWindow() throws IOException {
    List<CallMessage> sent =
        List.of(message(1), message(2 << 20), message(2), message(CallChannel.FRAME_BYTES));
    sent.forEach(sender::add);

    assertThat(transfer()).isEqualTo(sent);
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void oversizedMessageAndFalseConfirmation_areFaults() {
    sender.add(message(2 * MAX_MESSAGE_BYTES));

    assertThatThrownBy(this::transfer).hasMessageContaining("a message has more than");
    assertThatThrownBy(
            () -> receiver.receive(CallFrame.newBuilder().setHandled(1).build()))
        .hasMessageContaining("were not sent");
    sender.close();
    receiver.close();
    assertThat(memory.bytes()).isZero();
  }
}

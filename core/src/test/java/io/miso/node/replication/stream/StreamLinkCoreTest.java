package io.miso.node.replication.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.Frames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StreamLinkCoreTest {
  private final List<String> events = new ArrayList<>();
  private final List<@Nullable Throwable> causes = new ArrayList<>();
  private final StreamLink link = new StreamLink(true, receiver("opener"));

  @Test
  void framesGoToTheOpener_thenToWhomTheLinkWasHanded() {
    link.onFrame(PeerFrame.getDefaultInstance());
    link.handTo(receiver("peer"));
    link.onFrame(PeerFrame.getDefaultInstance());

    assertThat(events).containsExactly("opener frame", "peer frame");
  }

  @Test
  void end_isToldToBoth() {
    link.handTo(receiver("peer"));
    link.onClosed(null);

    assertThat(events).containsExactly("peer closed", "opener closed");
  }

  @Test
  void endBeforeTheLinkIsHandedOver_isToldToWhomItIsHanded() {
    link.onClosed(null);
    link.handTo(receiver("peer"));

    assertThat(events).containsExactly("opener closed", "peer closed");
  }

  @Test
  void peerThatHangsUpOnTheLastFrame_isStillToBlame() {
    PeerFaultException fault = new PeerFaultException("sent a malformed state");
    link.bind(hangsUpOnTheFirstFrame());
    link.handTo(receiver("peer"));
    link.end(Frames.goodbye(Goodbye.Reason.MALFORMED, ""), fault);

    assertThat(causes).containsExactly(fault, fault);
  }

  @Test
  void peerThatHangsUpAsTheStreamIsGivenUp_doesNotChangeWhy() {
    TimeoutException silent = new TimeoutException("silent for 10000 ms");
    link.bind(hangsUpOnTheFirstFrame());
    link.abandon(silent);

    assertThat(causes).containsExactly(silent);
  }

  /** As over a network, where the other side may be faster than this one. */
  private PeerStream hangsUpOnTheFirstFrame() {
    return new PeerStream() {
      @Override
      public void send(PeerFrame frame) {
        link.onClosed(new IOException("cancelled by the peer"));
      }

      @Override
      public void close() {
        link.onClosed(null);
      }

      @Override
      public String remote() {
        return "127.0.0.1:1";
      }
    };
  }

  private StreamLink.Receiver receiver(String name) {
    return new StreamLink.Receiver() {
      @Override
      public void frame(StreamLink source, PeerFrame frame, Runnable handled) {
        events.add(name + " frame");
      }

      @Override
      public void closed(StreamLink source, @Nullable Throwable cause) {
        events.add(name + " closed");
        causes.add(cause);
      }
    };
  }
}

package io.miso.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import akka.stream.Materializer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.ActorTestKitExtension;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The sending half of a stream. */
final class FrameQueueTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  @Test
  void frames_awaitAClientThatIsSlowToLoad() throws Exception {
    FrameQueue queue = new FrameQueue(Materializer.matFromSystem(KIT.system()), "a peer", 1_000);
    PeerFrame frame =
        PeerFrame.newBuilder().setHello(Hello.getDefaultInstance()).build();
    queue.send(frame);

    // In steps, because the stream's actor starts its timer in the background.
    for (int second = 0; second < 50; second++) {
      Source.empty().run(KIT.system()).toCompletableFuture().get(20, TimeUnit.SECONDS);
      KIT.passes(Duration.ofSeconds(1));
    }
    CompletionStage<PeerFrame> first = queue.frames().runWith(Sink.head(), KIT.system());

    assertThat(first.toCompletableFuture().get(20, TimeUnit.SECONDS)).isEqualTo(frame);
  }

  @Test
  void streamThatTheOtherSideEnded_isClosedWithoutAnError() throws Exception {
    FrameQueue queue = new FrameQueue(Materializer.matFromSystem(KIT.system()), "a peer", 1_000);
    queue
        .frames()
        .watchTermination((none, ended) -> ended)
        .to(Sink.cancelled())
        .run(KIT.system())
        .toCompletableFuture()
        .get(20, TimeUnit.SECONDS);

    assertThatCode(queue::close).doesNotThrowAnyException();
    assertThatCode(queue::close).doesNotThrowAnyException();
  }
}

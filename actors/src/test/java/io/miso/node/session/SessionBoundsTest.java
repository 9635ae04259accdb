package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.group;
import static io.miso.node.session.SessionClient.read;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Reference;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.SessionServiceGrpc;
import io.miso.node.Effort;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RealNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** What clients can do to a node that do not behave as they should. */
final class SessionBoundsTest {
  private static final int MOST_SESSIONS = 500;
  private static final int UNANSWERED = 1_000;

  /** Measures a stall by the node's other work instead of by time, so that a pause of the JVM is not taken for backpressure. */
  private static final int READS_WITHOUT_PROGRESS = 500;

  private static MisoNode node;

  @BeforeAll
  static void start() {
    node = start("");
  }

  private static MisoNode start(String changed) {
    return RealNodes.start("""
        sessions.most = %d
        sessions.unanswered = %d
        limits.instances-per-function = 100000
        %s
        """.formatted(MOST_SESSIONS, UNANSWERED, changed));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** What was taken and has no place in the network to go is what the node has to keep. */
  @Test
  void clientThatKeepsSendingAndReadsNothing_isReadFromNoFurther_andOthersAreAnswered(TestInfo test)
      throws Exception {
    int frames = Effort.of(4_000, 10_000);
    int additions = 100;
    ManagedChannel channel = channel(node);
    RawStream deaf = new RawStream(channel, test.getDisplayName());
    deaf.call.request(1);
    assertThat(deaf.welcomedOrEnded()).isNull();
    deaf.bindCounter();
    for (int i = 0; i < frames; i++) {
      long first = 1 + (long) additions * i;
      deaf.call.sendMessage(ClientFrame.newBuilder()
          .setOperations(Operations.newBuilder()
              .addGroups(group(0, first)
                  .setConfirmed(first - 1)
                  .addAllAdditions(Collections.nCopies(additions, 1L))))
          .build());
    }

    try (SessionClient other = new SessionClient(node)) {
      other.greet(test.getDisplayName(), ByteString.EMPTY);
      long applied = 0;
      int unchangedReads = 0;
      for (long number = 1; unchangedReads < READS_WITHOUT_PROGRESS; number++) {
        other.perform(group(0, number).setConfirmed(number - 1).addOperations(read()));
        long now = count(other.results());
        assertThat(now).as("applied").isLessThan(200_000);
        unchangedReads = now == applied ? unchangedReads + 1 : 0;
        applied = now;
      }
      assertThat(applied).as("applied").isPositive();
    }

    deaf.call.request(Integer.MAX_VALUE);
    long answered = 0;
    while (answered < (long) frames * additions) {
      ServerFrame frame = deaf.next();
      for (GroupResults results : frame.getResults().getGroupsList()) {
        assertThat(results.getFirst()).isEqualTo(answered + 1);
        answered += results.getCountsCount();
      }
    }
    channel.shutdownNow();
  }

  /** However few bytes each has. */
  @Test
  void frameWithMoreOperationsThanMayBeUnanswered_endsTheStream(TestInfo test) throws Exception {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(group(0, 1).addAllAdditions(Collections.nCopies(UNANSWERED + 1, 1L)));
      Status ended = client.ended();
      assertThat(ended.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(ended.getDescription())
          .isEqualTo(
              "groups: the frame has 1001 operations, but at most 1000 may be in flight (setting miso.sessions.max-in-flight)");
    }
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, read());
      assertThat(count(client.results())).as("applied").isZero();
    }
  }

  @Test
  void sessionsThatAreDropped_countTowardsTheLimit() throws Exception {
    try (MisoNode keeping = start("sessions.resume-time = 1 hour")) {
      int sessions = Effort.of(700, 10_000);
      int refused = 0;
      for (int opened = 0; opened < sessions; opened += 100) {
        ManagedChannel channel = channel(keeping);
        refused += refusedOf(100, channel);
        channel.shutdownNow();
      }

      assertThat(refused).isEqualTo(sessions - MOST_SESSIONS);
      assertThat(instances(keeping)).isLessThanOrEqualTo(MOST_SESSIONS);
    }
  }

  @Test
  void sessionsThatAreDropped_areGoneAfterTheResumeTime() throws Exception {
    try (MisoNode forgetting =
        start("sessions { most = 20, resume-time = 100 ms }\nfunctions.check-interval = 100 ms")) {
      ManagedChannel channel = channel(forgetting);
      assertThat(refusedOf(21, channel)).isOne();
      awaitInstances(forgetting, 20);

      channel.shutdownNow();

      awaitInstances(forgetting, 0);
      try (SessionClient after = new SessionClient(forgetting)) {
        after.greet("f", ByteString.EMPTY);
        after.perform(0, 1, add(1));
        assertThat(count(after.results())).isEqualTo(1);
      }
    }
  }

  /** Opens sessions at the same time, and returns how many of them the limit has refused. */
  private static int refusedOf(int sessions, ManagedChannel channel) throws Exception {
    List<RawStream> streams = new ArrayList<>();
    for (int i = 0; i < sessions; i++) {
      streams.add(new RawStream(channel, "f"));
    }
    for (RawStream stream : streams) {
      stream.call.request(1);
    }
    int refused = 0;
    for (RawStream stream : streams) {
      Status ended = stream.welcomedOrEnded();
      if (ended != null) {
        assertThat(ended.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(ended.getDescription()).contains("miso.sessions.max");
        refused++;
      }
    }
    return refused;
  }

  private static void awaitInstances(MisoNode at, int count) {
    NodeCalls.await(at, () -> {
      assertThat(instances(at)).isEqualTo(count);
      return null;
    });
  }

  @Test
  void whatANewerClientAsksFor_isRefusedAlone(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.say(ClientFrame.newBuilder()
          .setOperations(Operations.newBuilder()
              .addReferences(Reference.newBuilder()
                  .setCrdt(1)
                  .setName(CrdtName.newBuilder().setName("x").setTypeValue(99)))));
      client.perform(1, 1, add(1));
      Refusal type = client.results().getResults(0).getRefusal();
      assertThat(type.getReason()).isEqualTo(Reason.INVALID);
      assertThat(type.getField()).isEqualTo("type");

      client.perform(0, 1, unknown(), add(1));
      GroupResults results = client.results();
      assertThat(results.getResults(0).getRefusal().getReason()).isEqualTo(Reason.INVALID);
      assertThat(results.getResults(0).getRefusal().getMessage()).contains("unknown kind");
      assertThat(results.getResults(1).getCount()).isEqualTo(1);
    }
  }

  @Test
  void frameOfANewerClient_endsTheStream_sinceNobodyCanAnswerIt(TestInfo test) throws Exception {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.say(ClientFrame.newBuilder().setUnknownFields(unknown().getUnknownFields()));
      Status ended = client.ended();
      assertThat(ended.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
      assertThat(ended.getDescription()).isEqualTo("frame: unknown kind of frame");
    }
  }

  @Test
  void referencesOfAllSessions_areLimitedInBytes_untilAStreamEnds() throws Exception {
    List<SessionClient> clients = new ArrayList<>();
    try {
      Optional<String> refusal = Optional.empty();
      while (refusal.isEmpty() && clients.size() < 5) {
        clients.add(new SessionClient(node).greetOnly("references"));
        refusal = bindLongNames(clients.get(clients.size() - 1), 8000);
      }
      assertThat(refusal.orElse("")).contains("references of all sessions");

      clients.add(new SessionClient(node).greetOnly("references"));
      assertThat(bindLongNames(clients.get(clients.size() - 1), 1000)).isEmpty();
    } finally {
      clients.forEach(SessionClient::close);
    }
  }

  /** Returns the error if the stream ends. */
  private static Optional<String> bindLongNames(SessionClient client, int count) throws Exception {
    String text = "n".repeat(1024);
    CrdtName name = CrdtName.newBuilder()
        .setObjectId(text)
        .setName(text)
        .setType(CrdtType.GSET)
        .build();
    for (int first = 0; first < count; first += 1000) {
      Operations.Builder frame = Operations.newBuilder();
      for (int i = first; i < first + 1000; i++) {
        frame.addReferences(Reference.newBuilder().setCrdt(i).setName(name));
      }
      client.say(ClientFrame.newBuilder().setOperations(frame));
    }
    return client.perform(0, 1, read()).endedBefore(ServerFrame::hasResults);
  }

  /** One that takes little at a time. */
  private static ManagedChannel channel(MisoNode to) {
    return NettyChannelBuilder.forAddress(to.host(), to.port())
        .usePlaintext()
        .flowControlWindow(1 << 16)
        .build();
  }

  private static Operation unknown() {
    UnknownFieldSet fields = UnknownFieldSet.newBuilder()
        .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(7).build())
        .build();
    return Operation.newBuilder().setUnknownFields(fields).build();
  }

  private static long count(GroupResults results) {
    return results.getCountsCount() > 0
        ? results.getCounts(0)
        : results.getResults(0).getCount();
  }

  private static int instances(MisoNode at) {
    return at.operations().status().toCompletableFuture().join().getFunctionsList().stream()
        .mapToInt(FunctionStatus::getInstances)
        .sum();
  }

  /** A stream that reads what it asks for and no more. */
  private static final class RawStream extends ClientCall.Listener<ServerFrame> {
    private final ClientCall<ClientFrame, ServerFrame> call;
    private final LinkedBlockingQueue<ServerFrame> frames = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> welcomedOrEnded = new CompletableFuture<>();

    RawStream(ManagedChannel channel, String function) {
      call = channel.newCall(SessionServiceGrpc.getOpenMethod(), CallOptions.DEFAULT);
      call.start(this, new Metadata());
      call.sendMessage(ClientFrame.newBuilder()
          .setHello(Hello.newBuilder().setProtocolVersion(1).setFunction(function))
          .build());
    }

    void bindCounter() {
      call.sendMessage(ClientFrame.newBuilder()
          .setOperations(Operations.newBuilder()
              .addReferences(Reference.newBuilder()
                  .setName(CrdtName.newBuilder().setName("n").setType(CrdtType.PNCOUNTER))))
          .build());
    }

    /** Null where it was welcomed. */
    @Nullable
    Status welcomedOrEnded() throws Exception {
      Status status = welcomedOrEnded.get(20, SECONDS);
      return status.isOk() ? null : status;
    }

    ServerFrame next() throws InterruptedException {
      ServerFrame frame = frames.poll(20, SECONDS);
      assertThat(frame).as("a frame; %s", welcomedOrEnded).isNotNull();
      return frame;
    }

    @Override
    public void onMessage(ServerFrame frame) {
      frames.add(frame);
      welcomedOrEnded.complete(Status.OK);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      welcomedOrEnded.complete(status);
    }
  }
}

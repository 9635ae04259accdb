package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.group;
import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.DeleteName;
import io.miso.grpc.session.v1.Farewell;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.ListObject;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.Register;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Sync;
import io.miso.grpc.session.v1.Unregister;
import io.miso.grpc.session.v1.Value;
import io.miso.grpc.session.v1.Welcome;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Sessions as a client sees them, over real sockets. */
final class SessionTest {
  private static MisoNode node;

  @BeforeAll
  static void start() {
    node = MisoNode.start(TestNodes.settings("""
        grpc.port = 0
        discovery.methods = [config]
        sessions.unanswered = 100
        sessions.references = 10
        limits.request-bytes = 2 MiB
        """));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void operationsAreAnsweredInOrder_byCrdt(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      assertThat(welcome.getResumed()).isFalse();
      assertThat(welcome.getLimits().getUnanswered()).isEqualTo(100);

      client.perform(group(0, 1).addAllAdditions(List.of(5L, -2L, 4L)));
      GroupResults counts = client.results();
      assertThat(counts.getFirst()).isEqualTo(1);
      assertThat(counts.getCountsList()).containsExactly(5L, 3L, 7L);

      client.perform(0, 4, add(1), read(), add(-10), read());
      assertThat(client.results().getResultsList())
          .extracting(result -> result.getCount())
          .containsExactly(8L, 8L, -2L, -2L);
    }
  }

  @Test
  void setsRegistersAndFlags_areWrittenAndRead(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.bind(1, CrdtType.OR_SET, "set").bind(2, CrdtType.EW_FLAG, "flag");
      Value milk = Value.newBuilder().setText("milk").build();

      client.perform(1, 1, Operation.newBuilder().setAddElement(milk).build(), read());
      GroupResults set = client.results();
      assertThat(set.getResults(0).hasDone()).isTrue();
      assertThat(set.getResults(1).getValues().getElementsList()).containsExactly(milk);

      client.perform(
          2,
          1,
          Operation.newBuilder().setEnable(true).build(),
          read(),
          Operation.newBuilder()
              .setDelete(io.miso.grpc.session.v1.Delete.getDefaultInstance())
              .build());
      GroupResults flag = client.results();
      assertThat(flag.getResults(1).getFlag()).isTrue();
      assertThat(flag.getResults(2).getFlag()).as("there was something").isTrue();
    }
  }

  @Test
  void whatIsSentAgain_isAnsweredFromTheRecord(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, add(5), add(6));
      client.results();

      try (SessionClient again = new SessionClient(node)) {
        assertThat(again.greet(test.getDisplayName(), welcome.getToken()).getResumed())
            .isTrue();
        again.perform(0, 1, add(5), add(6), add(7));
        assertThat(counts(again.results())).containsExactly(5L, 11L, 18L);
        again.perform(group(0, 4).setConfirmed(3).addOperations(read()));
        assertThat(counts(again.results())).containsExactly(18L);
      }
    }
  }

  @Test
  void streamWhosePlaceAnotherTook_ends(TestInfo test) throws Exception {
    try (SessionClient client = new SessionClient(node);
        SessionClient again = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      again.greet(test.getDisplayName(), welcome.getToken());

      assertThat(client.ended().getCode()).isEqualTo(Status.Code.ABORTED);
      again.perform(0, 1, add(1));
      assertThat(counts(again.results())).containsExactly(1L);
    }
  }

  @Test
  void sessionThatEnded_orThatTheNodeNeverKnew_isNotGoneOnWith(TestInfo test) throws Exception {
    try (SessionClient client = new SessionClient(node);
        SessionClient again = new SessionClient(node);
        SessionClient other = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, add(1));
      client.results();
      client.say(ClientFrame.newBuilder().setFarewell(Farewell.getDefaultInstance()));
      assertThat(client.ended().getCode()).isEqualTo(Status.Code.OK);

      assertThat(again.greet(test.getDisplayName(), welcome.getToken()).getResumed())
          .isFalse();
      assertThat(
              other.greet(test.getDisplayName(), ByteString.copyFromUtf8("?")).getResumed())
          .isFalse();
    }
  }

  @Test
  void clientThatDoesNotKeepToTheProtocol_isToldWhy(TestInfo test) throws Exception {
    assertEnds(
        "INVALID_ARGUMENT: hello: the first frame must be a Hello",
        client -> client.bind(0, CrdtType.GSET, "n"));
    assertEnds(
        "FAILED_PRECONDITION: protocol_version: this node supports version 1, not 7",
        client -> client.say(ClientFrame.newBuilder()
            .setHello(Hello.newBuilder().setProtocolVersion(7).setFunction("f"))));
    assertEnds("INVALID_ARGUMENT: function: must not be empty", client -> client.greetOnly(""));
    assertEnds("INVALID_ARGUMENT: crdt: reference 3 is not bound", client -> {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(3, 1, add(1));
    });
    assertEnds(
        "INVALID_ARGUMENT: references.crdt: must be below 10, not 10 (setting miso.sessions.references)",
        client -> {
          client.greet(test.getDisplayName(), ByteString.EMPTY);
          client.bind(10, CrdtType.GSET, "n");
        });
    assertEnds("INVALID_ARGUMENT: groups.first: must be 2, not 3", client -> {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, add(1)).perform(0, 3, add(1));
    });
    assertEnds("RESOURCE_EXHAUSTED: the client sent a frame", client -> {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(
          0,
          1,
          Operation.newBuilder()
              .setAssign(Value.newBuilder().setText("x".repeat(3 << 20)))
              .build());
    });
  }

  @Test
  void oneCallersMistake_isNoneOfTheOthers(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.bind(1, CrdtType.GSET, "");
      client.perform(1, 1, read());
      Refusal unnamed = client.results().getResults(0).getRefusal();
      assertThat(unnamed.getField()).isEqualTo("name");
      assertThat(unnamed.getMessage()).isEqualTo("must not be empty");

      client.perform(0, 1, Operation.getDefaultInstance(), add(0), add(3));
      GroupResults mixed = client.results();
      assertThat(mixed.getResults(0).getRefusal().getReason()).isEqualTo(Reason.INVALID);
      assertThat(mixed.getResults(1).getRefusal().getField()).isEqualTo("add");
      assertThat(mixed.getResults(2).getCount()).isEqualTo(3);
    }
  }

  @Test
  void clientThatSendsMoreThanItMay_isReadFromNoFurther_andLosesNothing(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      int groups = 200;
      for (int i = 0; i < groups; i++) {
        client.perform(group(0, 1 + 50L * i)
            .setConfirmed(Math.max(0, 50L * i - 100))
            .addAllAdditions(LongStream.generate(() -> 1).limit(50).boxed().toList()));
      }
      long answered = 0;
      while (answered < 50L * groups) {
        GroupResults results = client.results();
        assertThat(results.getFirst()).as("%s", results).isEqualTo(answered + 1);
        assertThat(results.getResultsList()).isEmpty();
        answered += results.getCountsCount();
        assertThat(results.getCounts(results.getCountsCount() - 1)).isEqualTo(answered);
      }
    }
  }

  @Test
  void requestsAboutObjects_areAnswered(TestInfo test) {
    try (SessionClient client = new SessionClient(node)) {
      client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, add(1));
      client.results();

      client.ask(Request.newBuilder().setNumber(1).setList(ListObject.getDefaultInstance()));
      assertThat(client.next().getResponse().getList().getCrdtsList())
          .singleElement()
          .satisfies(crdt -> {
            assertThat(crdt.getName()).isEqualTo("n");
            assertThat(crdt.getType()).isEqualTo(CrdtType.PNCOUNTER);
          });
      client.ask(Request.newBuilder().setNumber(2).setSync(Sync.newBuilder().setTimeoutMs(1_000)));
      assertThat(client.next().getResponse().hasSync()).isTrue();
      client.ask(Request.newBuilder().setNumber(3).setSync(Sync.getDefaultInstance()));
      assertThat(client.next().getResponse().getRefusal().getField()).isEqualTo("timeout_ms");
      client.ask(Request.newBuilder().setNumber(4).setRegister(Register.getDefaultInstance()));
      assertThat(client.next().getResponse().getRegistered()).as("new").isFalse();
      client.ask(Request.newBuilder().setNumber(5).setUnregister(Unregister.getDefaultInstance()));
      assertThat(client.next().getResponse().getUnregistered()).as("known").isTrue();
      client.ask(Request.newBuilder().setNumber(6));
      assertThat(client.next().getResponse().getRefusal().getField()).isEqualTo("kind");
    }
  }

  @Test
  void requestThatIsSentAgain_isAnsweredFromTheRecord(TestInfo test) {
    Request.Builder delete =
        Request.newBuilder().setNumber(1).setDeleteName(DeleteName.newBuilder().setName("n"));
    try (SessionClient client = new SessionClient(node);
        SessionClient again = new SessionClient(node)) {
      Welcome welcome = client.greet(test.getDisplayName(), ByteString.EMPTY);
      client.perform(0, 1, add(5));
      client.results();
      client.ask(delete);
      assertThat(client.next().getResponse().getDeleted()).isTrue();
      client.perform(0, 2, add(7));
      client.results();

      again.greet(test.getDisplayName(), welcome.getToken());
      again.ask(delete);
      assertThat(again.next().getResponse().getDeleted()).isTrue();
      again.perform(0, 3, read());
      assertThat(counts(again.results())).containsExactly(7L);
    }
  }

  private interface Client {
    void misbehave(SessionClient client);
  }

  private static void assertEnds(String status, Client behaviour) throws Exception {
    try (SessionClient client = new SessionClient(node)) {
      behaviour.misbehave(client);
      Status ended = client.ended();
      assertThat(ended.getCode() + ": " + ended.getDescription()).startsWith(status);
    }
  }

  private static List<Long> counts(GroupResults results) {
    return results.getCountsCount() > 0
        ? results.getCountsList()
        : results.getResultsList().stream().map(result -> result.getCount()).toList();
  }
}

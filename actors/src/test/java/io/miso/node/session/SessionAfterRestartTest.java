package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.DeleteName;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Pop;
import io.miso.grpc.session.v1.Push;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Scored;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Value;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions that go on at a node that was restarted, as clients see them. */
final class SessionAfterRestartTest {

  @TempDir
  private Path parent;

  private Path directory;

  private ByteString token = ByteString.EMPTY;
  private long commit;

  @BeforeEach
  void chooseDirectory() {
    directory = parent.resolve("first");
  }

  @Test
  void whatHasNoAnswer_isAskedForAgain_andDoneOnce() {
    Request.Builder batch = Request.newBuilder()
        .setNumber(1)
        .setBatch(Batch.newBuilder().addOperations(part("n")).addOperations(part("other")));
    Request.Builder deletion =
        Request.newBuilder().setNumber(2).setDeleteName(DeleteName.newBuilder().setName("other"));
    try (MisoNode node = start("sync");
        SessionClient client = new SessionClient(node)) {
      assertThat(greet(client, "f")).isFalse();
      client.perform(0, 1, add(5), add(6));
      told(client);
      client.ask(batch);
      told(client);
      client.ask(deletion);
      told(client);
    }

    try (MisoNode node = start("sync");
        SessionClient client = new SessionClient(node);
        SessionClient beside = new SessionClient(node)) {
      greetAnew(beside);
      beside.bind(1, CrdtType.PNCOUNTER, "other").perform(1, 1, add(40));
      beside.results();

      assertThat(greet(client, "f")).isTrue();
      client.perform(0, 1, add(5), add(6), add(7));
      assertThat(client.results().getCountsList()).containsExactly(5L, 11L, 19L);
      client.ask(batch);
      Response answer = told(client).getResponse();
      assertThat(answer.getBatch().getResultsList())
          .extracting(result -> result.getCount())
          .containsExactly(12L, 1L);
      client.ask(deletion);
      assertThat(told(client).getResponse().getDeleted()).isTrue();

      beside.perform(0, 1, read()).perform(1, 2, read());
      assertThat(beside.results().getResults(0).getCount()).isEqualTo(19);
      assertThat(beside.results().getResults(0).getCount())
          .as("of what came after the deletion")
          .isEqualTo(40);
    }
  }

  @Test
  void resentPops_returnTheSameElements() {
    Value ann = Value.newBuilder().setText("ann").build();
    Operation pop = Operation.newBuilder().setPop(Pop.getDefaultInstance()).build();
    Operation push =
        Operation.newBuilder().setPush(Push.newBuilder().setElement(ann)).build();
    Operation put = Operation.newBuilder()
        .setSetScore(Scored.newBuilder().setMember(ann).setScore(1.5))
        .build();
    List<List<Result>> runs = new ArrayList<>();
    for (int run = 0; run < 2; run++) {
      try (MisoNode node = start("sync");
          SessionClient client = new SessionClient(node)) {
        assertThat(greet(client, "f")).isEqualTo(run > 0);
        client.bind(1, CrdtType.LIST, "list").perform(1, 1, pop, push, pop, push);
        List<Result> results =
            new ArrayList<>(told(client).getResults().getGroups(0).getResultsList());
        client.bind(2, CrdtType.SORTED_SET, "scores").perform(2, 1, pop, put, pop, put);
        results.addAll(told(client).getResults().getGroups(0).getResultsList());
        runs.add(results);
      }
    }

    assertThat(runs.get(0).get(2).getValues().getElementsList()).containsExactly(ann);
    assertThat(runs.get(0).get(6).getItems().getItems(0).getScore()).isEqualTo(1.5);
    assertThat(runs.get(1)).isEqualTo(runs.get(0));
  }

  @Test
  void sessionOfAnotherFunction_orOfAClientThatWasToldOfNoCommit_doesNotGoOn() {
    try (MisoNode node = start("sync");
        SessionClient client = new SessionClient(node)) {
      greet(client, "f");
    }
    ByteString first = token;
    long told = commit;
    try (MisoNode node = start("sync");
        SessionClient other = new SessionClient(node);
        SessionClient older = new SessionClient(node);
        SessionClient client = new SessionClient(node)) {
      assertThat(greet(other, "g")).isFalse();
      token = first;
      commit = 0;
      assertThat(greet(older, "f")).isFalse();
      token = first;
      commit = told;
      assertThat(greet(client, "f")).isTrue();
    }
  }

  /** What an ended session did is recorded no more, and would be done again. An idle one is told enough to be told from it. */
  @Test
  void sessionThatWasOver_doesNotGoOn_andOneThatWasIdleDoes() throws IOException {
    ByteString over;
    long toldToIt;
    try (MisoNode node =
            start("sync", "sessions.resume-time = 10 ms\nfunctions.check-interval = 10 ms");
        SessionClient idle = new SessionClient(node)) {
      try (SessionClient client = new SessionClient(node)) {
        greet(client, "f");
        client.perform(0, 1, add(5));
        told(client);
        over = token;
        toldToIt = commit;
        token = ByteString.EMPTY;
        commit = 0;
        greet(idle, "f");
      }
      assertThat(told(idle).getResults().getGroupsList()).as("no answer").isEmpty();
      assertThat(commit).isGreaterThan(toldToIt);
      leaveAsKilled();
    }
    try (MisoNode node = start("sync");
        SessionClient idle = new SessionClient(node);
        SessionClient client = new SessionClient(node)) {
      assertThat(greet(idle, "f")).isTrue();
      token = over;
      commit = toldToIt;
      assertThat(greet(client, "f")).isFalse();
    }
  }

  @Test
  void nodeThatAnswersBeforeTheDiskHasIt_goesOnWithNone() {
    try (MisoNode node = start("async");
        SessionClient client = new SessionClient(node)) {
      greet(client, "f");
      assertThat(commit).isZero();
    }
    try (MisoNode node = start("sync");
        SessionClient client = new SessionClient(node)) {
      assertThat(greet(client, "f")).isFalse();
    }
  }

  /** The next node starts from what a node that writes nothing has on disk now. */
  private void leaveAsKilled() throws IOException {
    Path left = parent.resolve("left");
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, left.resolve(directory.relativize(file)));
      }
    }
    directory = left;
  }

  private MisoNode start(String mode) {
    return start(mode, "");
  }

  private MisoNode start(String mode, String more) {
    return MisoNode.start(TestNodes.settings("""
        grpc.port = 0
        discovery.methods = [config]
        storage.mode = %s
        storage.directory = "%s"
        %s
        """.formatted(mode, directory, more)));
  }

  /** Greets, and binds reference 0 to a counter "n"; whether the session goes on. */
  private boolean greet(SessionClient client, String function) {
    client.say(ClientFrame.newBuilder()
        .setHello(Hello.newBuilder()
            .setProtocolVersion(1)
            .setFunction(function)
            .setResume(token)
            .setCommit(commit)));
    client.bind(0, CrdtType.PNCOUNTER, "n");
    ServerFrame welcome = told(client);
    token = welcome.getWelcome().getToken();
    return welcome.getWelcome().getResumed();
  }

  private static void greetAnew(SessionClient client) {
    client.greet("f", ByteString.EMPTY);
  }

  private ServerFrame told(SessionClient client) {
    ServerFrame frame = client.next();
    commit = frame.getCommit() == 0 ? commit : frame.getCommit();
    return frame;
  }

  private static BatchOperation.Builder part(String name) {
    return BatchOperation.newBuilder()
        .setName(name)
        .setType(CrdtType.PNCOUNTER)
        .setOperation(add(1));
  }
}

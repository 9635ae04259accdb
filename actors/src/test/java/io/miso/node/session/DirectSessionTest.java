package io.miso.node.session;

import static io.miso.node.session.DirectClient.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.miso.grpc.session.v1.Closed;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Redirect;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Value;
import io.miso.grpc.session.v1.Welcome;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions with a sequence on direct connections, as a client without an SDK sees them. */
final class DirectSessionTest {

  private static final MisoNode NODE = start("");

  @AfterAll
  static void stop() {
    NODE.close();
  }

  @Test
  void clientBehindATunnel_staysOnGrpc() {
    assertThat(
            DirectClient.firstFrameOverGrpc(NODE, NODE.port() + 1).getWelcome().getSequence())
        .isTrue();
  }

  @Test
  void ticket_admitsOneConnection() throws IOException {
    Redirect redirect = DirectClient.redirect(NODE);
    Redirect invented =
        redirect.toBuilder().setTicket(ByteString.copyFrom(new byte[16])).build();
    try (DirectClient first = new DirectClient(redirect)) {
      assertThat(first.greet(hello()).hasWelcome()).isTrue();
    }
    for (Redirect invalid : List.of(redirect, invented)) {
      try (DirectClient refused = new DirectClient(invalid)) {
        assertThat(refused.isAtEnd()).isTrue();
      }
    }
  }

  @Test
  void anotherGreeting_getsNoTicket() {
    Redirect ofAnotherNode = DirectClient.redirect(NODE).toBuilder()
        .setGreeting(ByteString.copyFromUtf8("MISO" + "x".repeat(16)))
        .build();

    assertThatThrownBy(() -> new DirectClient(ofAnotherNode)).isInstanceOf(ProtocolException.class);
  }

  @Test
  void resentGroups_returnTheirResults_andSupersedeTheOldStream() throws IOException {
    try (DirectClient old = new DirectClient(NODE);
        DirectClient resumed = new DirectClient(NODE)) {
      Welcome welcome = old.greet(hello()).getWelcome();
      old.perform(add(0, 1, "resent", 5, 6), add(1, 3, "resent", 7));
      assertThat(old.results().getCountsList()).containsExactly(5L, 11L);
      assertThat(old.results().getCountsList()).containsExactly(18L);

      assertThat(
              resumed.greet(hello().setResume(welcome.getToken())).getWelcome().getResumed())
          .isTrue();
      resumed.perform(add(0, 1, "resent", 5, 6), add(1, 3, "resent", 7), read(2, 4, "resent"));

      assertThat(resumed.results().getCountsList()).containsExactly(5L, 11L);
      assertThat(resumed.results().getCountsList()).containsExactly(18L);
      assertThat(resumed.results().getResults(0).getCount()).isEqualTo(18);
      assertClosed(old, Status.Code.ABORTED, "replaced by a newer stream");
    }
  }

  @Test
  void readInThePipeline_seesTheEarlierWrite_andABadNameFailsAlone() throws IOException {
    try (DirectClient client = greeted()) {
      client.perform(add(0, 1, "pipelined", 1));
      client.results();

      client.perform(add(0, 2, "", 1), add(1, 3, "pipelined", 1), read(2, 4, "pipelined"));

      assertThat(client.results().getResults(0).getRefusal().getReason())
          .isEqualTo(Refusal.Reason.INVALID);
      assertThat(client.results().getCountsList()).containsExactly(2L);
      assertThat(client.results().getResults(0).getCount()).isEqualTo(2);
    }
  }

  @Test
  void groupsThatBreakTheRules_closeTheStream() throws IOException {
    assertRefused("a slot must be below 4096", add(4_096, 1, "bad", 1));
    assertRefused(
        "1 to 64 additions", add(0, 1, "bad").addAllAdditions(Collections.nCopies(65, 1L)));
    assertRefused("one operation", add(0, 1, "bad"));
    assertRefused("must be at least 1", add(0, 0, "bad", 1));
    assertRefused("must be above 2", add(0, 2, "bad", 1), add(1, 2, "bad", 1));
  }

  @Test
  void oversizedOrMalformedFrame_isRefusedWithItsReason() throws IOException {
    try (DirectClient large = greeted();
        DirectClient malformed = greeted()) {
      large.send(Integer.MIN_VALUE);
      malformed.send(2, (byte) 0x12, (byte) 0x7f);

      assertClosed(large, Status.Code.RESOURCE_EXHAUSTED, "miso.limits.request-bytes");
      assertClosed(malformed, Status.Code.INVALID_ARGUMENT, "malformed frame");
    }
  }

  @Test
  void pingIsAnswered_andAHalfClosedStreamGetsItsResults() throws IOException {
    try (DirectClient client = greeted()) {
      client.send(0);
      assertThat(client.next()).isEqualTo(ServerFrame.getDefaultInstance());

      client.perform(add(0, 1, "half-closed", 3));
      client.channel.shutdownOutput();

      assertThat(client.results().getCountsList()).containsExactly(3L);
      assertThat(client.isAtEnd()).isTrue();
    }
  }

  @Test
  void clientThatReadsLate_getsAllLargeResults_andDelaysNoOtherClient() throws IOException {
    Value text = Value.newBuilder().setText("x".repeat(1 << 20)).build();
    try (DirectClient slow = greeted();
        DirectClient other = greeted()) {
      slow.perform(group(0, 1, "large")
          .setType(CrdtType.LWW_REGISTER)
          .addOperations(Operation.newBuilder().setAssign(text)));
      for (int i = 1; i <= 30; i++) {
        slow.perform(read(i, 1 + i, "large").setType(CrdtType.LWW_REGISTER));
      }

      other.perform(add(0, 1, "beside", 1));
      assertThat(other.results().getCountsList()).containsExactly(1L);

      assertThat(slow.results().getResults(0).hasDone()).isTrue();
      for (int i = 1; i <= 30; i++) {
        assertThat(slow.results().getResults(0).getValues().getElements(0)).isEqualTo(text);
      }
    }
  }

  @Test
  void inModeSync_aRestartedNodeAppliesNothingTwice(@TempDir Path directory) throws IOException {
    String durable = "storage.mode = sync\nstorage.directory = \"" + directory + "\"";
    ServerFrame welcome;
    try (MisoNode node = start(durable);
        DirectClient client = new DirectClient(node)) {
      welcome = client.greet(hello());
      client.perform(add(0, 1, "n", 5, 6), add(1, 3, "n", 0), add(2, 4, "n", 7));
      for (int group = 0; group < 3; group++) {
        client.results();
      }
    }
    try (MisoNode node = start(durable);
        DirectClient client = new DirectClient(node)) {
      ServerFrame again = client.greet(
          hello().setResume(welcome.getWelcome().getToken()).setCommit(welcome.getCommit()));
      client.perform(add(0, 1, "n", 5, 6), add(1, 3, "n", 0), add(2, 4, "n", 7), add(3, 5, "n", 1));

      assertThat(again.getWelcome().getResumed()).isTrue();
      assertThat(client.results().getCountsList()).containsExactly(5L, 11L);
      assertThat(client.results().getResults(0).hasRefusal()).isTrue();
      assertThat(client.results().getCountsList()).containsExactly(18L);
      assertThat(client.results().getCountsList()).containsExactly(19L);
    }
  }

  @Test
  void unixSocket_isPreferred_andRemovedAtTheEnd(@TempDir Path directory) throws IOException {
    Path socket = directory.resolve("miso.sock");
    try (MisoNode node = start("direct.socket = \"" + socket + "\"");
        DirectClient client = new DirectClient(node)) {
      assertThat(client.channel.getRemoteAddress()).isEqualTo(UnixDomainSocketAddress.of(socket));
      assertThat(client.greet(hello()).hasWelcome()).isTrue();
      assertThatThrownBy(() -> start("direct.socket = \"" + socket + "\""))
          .hasMessageContaining("another process listens there");
    }
    assertThat(socket).doesNotExist();

    Files.writeString(socket, "kept");
    assertThatThrownBy(() -> start("direct.socket = \"" + socket + "\""))
        .hasMessageContaining("not a socket");
    assertThat(socket).hasContent("kept");
  }

  @Test
  @Tag("long")
  void supersededStreamThatIsNotRead_isClosedAnyway() throws IOException {
    Value text = Value.newBuilder().setText("x".repeat(1 << 20)).build();
    try (DirectClient frozen = new DirectClient(NODE);
        DirectClient resumed = new DirectClient(NODE)) {
      Welcome welcome = frozen.greet(hello()).getWelcome();
      frozen.perform(group(0, 1, "unread")
          .setType(CrdtType.LWW_REGISTER)
          .addOperations(Operation.newBuilder().setAssign(text)));
      frozen.results();
      for (int i = 0; i < 30; i++) {
        frozen.perform(read(i, 2 + i, "unread").setType(CrdtType.LWW_REGISTER));
      }
      frozen.results();

      resumed.greet(hello().setResume(welcome.getToken()));

      assertThatThrownBy(() -> {
            for (int ping = 0; ping < 200; ping++) {
              frozen.send(0);
              LockSupport.parkNanos(50_000_000);
            }
          })
          .isInstanceOf(IOException.class);
    }
  }

  private static MisoNode start(String settings) {
    return MisoNode.start(
        TestNodes.settings("grpc.port = 0\ndiscovery.methods = [config]\n" + settings));
  }

  private static DirectClient greeted() throws IOException {
    DirectClient client = new DirectClient(NODE);
    assertThat(client.greet(hello()).getWelcome().getSequence()).isTrue();
    return client;
  }

  private static void assertRefused(String reason, Group.Builder... groups) throws IOException {
    try (DirectClient client = greeted()) {
      client.perform(groups);
      assertClosed(client, Status.Code.INVALID_ARGUMENT, reason);
    }
  }

  private static void assertClosed(DirectClient client, Status.Code code, String reason)
      throws IOException {
    Closed closed = client.next().getClosed();
    assertThat(closed.getCode()).isEqualTo(code.value());
    assertThat(closed.getMessage()).contains(reason);
    assertThat(client.isAtEnd()).isTrue();
  }

  private static Group.Builder group(int slot, long first, String name) {
    return SessionClient.group(slot, first).setName(name).setType(CrdtType.PNCOUNTER);
  }

  private static Group.Builder add(int slot, long first, String name, long... amounts) {
    Group.Builder group = group(slot, first, name);
    for (long amount : amounts) {
      group.addAdditions(amount);
    }
    return group;
  }

  private static Group.Builder read(int slot, long first, String name) {
    return group(slot, first, name).addOperations(SessionClient.read());
  }
}

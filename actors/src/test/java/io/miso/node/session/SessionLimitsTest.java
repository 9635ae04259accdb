package io.miso.node.session;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.DeleteName;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Watch;
import io.miso.node.LimitEdge;
import io.miso.node.MisoNode;
import io.miso.node.settings.Limit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Limits of sessions, each exactly at its edge. */
final class SessionLimitsTest {
  private static final int UNANSWERED = 10;
  private static final int UNCONFIRMED = References.UNCONFIRMED * UNANSWERED;

  private final List<SessionClient> clients = new ArrayList<>();

  /** What a client does that asks for more each time. */
  private interface Behaviour {
    void more(SessionClient client, int before);
  }

  static Stream<Arguments> edges() {
    return Stream.of(
        arguments("sessions", Limit.SESSIONS, "3", 3, (Behaviour) (client, i) -> {}),
        arguments("operations of a frame", Limit.UNANSWERED, "" + UNANSWERED, 1, (Behaviour)
            (client, i) -> add(client, 1, UNANSWERED + i)),
        arguments("results not confirmed", Limit.UNANSWERED, "" + UNANSWERED, 1, (Behaviour)
            (client, i) -> {
              for (int sent = 0; sent < UNCONFIRMED; sent += UNANSWERED) {
                add(client, 1 + sent, UNANSWERED);
              }
              if (i > 0) {
                add(client, 1 + UNCONFIRMED, i);
              }
            }),
        arguments("responses not confirmed", Limit.UNANSWERED, "" + UNANSWERED, 1, (Behaviour)
            (client, i) -> {
              for (int number = 1; number <= UNCONFIRMED + i; number++) {
                client.ask(Request.newBuilder()
                    .setNumber(number)
                    .setDeleteName(DeleteName.newBuilder().setName("nothing")));
              }
            }),
        arguments("references", Limit.REFERENCES, "10", 1, (Behaviour)
            (client, i) -> client.bind(9 + i, CrdtType.GSET, "set")));
  }

  @AfterEach
  void close() {
    clients.forEach(SessionClient::close);
  }

  /** The stream of whoever goes beyond it ends. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("edges")
  @Tag("long")
  void limitOfAStream_isExact_namesItsSetting_andIsCounted(
      String what, Limit limit, String value, int taken, Behaviour behaviour) throws Exception {
    LimitEdge.assertExact(limit, value, taken, (node, i) -> {
      SessionClient client = newClient(node);
      client.greetOnly("f").bind(0, CrdtType.PNCOUNTER, "n");
      behaviour.more(client, i);
      client.watch(Watch.newBuilder().setWatch(1));
      return client.endedBefore(ServerFrame::hasChanges);
    });
  }

  @Test
  void watches_areLimited_withoutEndingTheStream() throws Exception {
    LimitEdge.assertExact(Limit.WATCHES, "3", 3, (node, i) -> {
      if (clients.isEmpty()) {
        newClient(node).greet("f", ByteString.EMPTY);
      }
      SessionClient client = clients.get(0);
      client.watch(Watch.newBuilder().setWatch(i));
      return Optional.of(client.next().getChanges().getRefusal().getMessage())
          .filter(message -> !message.isEmpty());
    });
  }

  private static void add(SessionClient client, long first, int operations) {
    client.perform(
        SessionClient.group(0, first).addAllAdditions(Collections.nCopies(operations, 1L)));
  }

  private SessionClient newClient(MisoNode node) {
    SessionClient client = new SessionClient(node);
    clients.add(client);
    return client;
  }
}

package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Changes;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Delete;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Value;
import io.miso.grpc.session.v1.Watch;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Watches as a client sees them, over real sockets. */
final class SessionWatchTest {
  private static final Operation DELETE =
      Operation.newBuilder().setDelete(Delete.getDefaultInstance()).build();

  private static MisoNode node;

  @BeforeAll
  static void start() {
    node = MisoNode.start(TestNodes.settings("""
        grpc.port = 0
        discovery.methods = [config]
        sessions.unanswered = 100
        sessions.watches = 3
        limits.value-bytes = 100 KiB
        limits.request-bytes = 256 KiB
        """));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void whatThereIs_isToldFirst_thenEachChange_alsoOfOthers(TestInfo test) {
    try (SessionClient client = greeted(test);
        SessionClient other = greeted(test)) {
      client.perform(0, 1, add(5));
      client.results();
      client.watch(watch(7).setEverything(io.miso.grpc.session.v1.Everything.getDefaultInstance()));
      Changes first = initial(client);
      assertThat(first.getWatch()).isEqualTo(7);
      assertThat(told(first)).containsExactly("n=5");

      other.perform(0, 1, add(6));
      other.results();
      Changes second = changes(client);
      assertThat(told(second)).containsExactly("n=11");
      assertThat(second.getComplete()).isTrue();
    }
  }

  @Test
  void watchOfWhatIsNotThere_isComplete_andIsToldOnceItIsThere(TestInfo test) {
    try (SessionClient client = greeted(test)) {
      client.watch(watch(1).setCrdt(name("n")));
      Changes first = changes(client);
      assertThat(first.getComplete()).isTrue();
      assertThat(first.getChangesList()).isEmpty();

      client.bind(1, CrdtType.PNCOUNTER, "other").perform(1, 1, add(9));
      client.results();
      client.perform(0, 1, add(4));
      assertThat(toldUntil(client, "n=4")).containsExactly("n=4");
    }
  }

  @Test
  void watchOfAPrefix_isAboutTheNamesThatBeginSo_inItsObject(TestInfo test) {
    try (SessionClient client = greeted(test)) {
      client
          .bind(1, CrdtType.PNCOUNTER, "cart-1")
          .bind(2, CrdtType.PNCOUNTER, "cart-2")
          .bind(3, CrdtType.PNCOUNTER, "car");
      client.perform(1, 1, add(1)).perform(3, 1, add(3));
      client.results();
      client.results();
      client.watch(watch(1).setPrefix("cart-"));
      assertThat(told(initial(client))).containsExactly("cart-1=1");
      client.watch(watch(2).setObjectId("other").setPrefix("cart-"));
      assertThat(told(initial(client))).isEmpty();

      client.perform(3, 2, add(3));
      client.results();
      client.perform(2, 1, add(2));
      assertThat(toldUntil(client, "cart-2=2")).containsExactly("cart-2=2");
    }
  }

  @Test
  void deletion_isToldAsDone_andWhatComesAfterItAsTheValue(TestInfo test) {
    try (SessionClient client = greeted(test);
        SessionClient other = greeted(test)) {
      other.perform(0, 1, add(5));
      other.results();
      client.watch(watch(1));
      assertThat(told(initial(client))).containsExactly("n=5");

      other.perform(0, 2, DELETE);
      other.results();
      assertThat(told(changes(client))).containsExactly("n=done");
      other.perform(0, 3, add(2));
      other.results();
      assertThat(told(changes(client))).containsExactly("n=2");
    }
  }

  @Test
  void afterUnwatch_nothingMoreIsTold_andTheNumberIsFree(TestInfo test) {
    try (SessionClient client = greeted(test)) {
      client.watch(watch(1));
      changes(client);
      client.unwatch(1);
      client.unwatch(99);
      for (int i = 1; i <= 20; i++) {
        client.perform(0, i, add(1));
        client.results();
      }
      client.watch(watch(1));
      assertThat(told(changes(client))).containsExactly("n=20");
    }
  }

  @Test
  void clientThatDoesNotRead_isToldFewValues_theLastOneAmongThem(TestInfo test) {
    int writes = 2_000;
    try (SessionClient slow = new SessionClient(node, 2);
        SessionClient writer = greeted(test)) {
      slow.greet(test.getDisplayName(), ByteString.EMPTY);
      slow.watch(watch(1));
      changes(slow);
      writer.bind(1, CrdtType.LWW_REGISTER, "text");
      for (int i = 1; i <= writes; i++) {
        String text = "x".repeat(10_000) + i;
        writer.perform(SessionClient.group(1, i)
            .setConfirmed(i - 1)
            .addOperations(Operation.newBuilder().setAssign(Value.newBuilder().setText(text))));
        writer.results();
      }
      slow.request(10 * writes);
      int frames = 1;
      while (!text(changes(slow)).endsWith("x" + writes)) {
        frames++;
      }
      assertThat(frames).isLessThan(writes / 4);
    }
  }

  @Test
  void manyFirstValues_comeInSeveralFrames_andOnlyTheLastOneSaysComplete(TestInfo test) {
    try (SessionClient client = greeted(test)) {
      Value large = Value.newBuilder().setText("x".repeat(30_000)).build();
      for (int i = 1; i <= 10; i++) {
        client.bind(i, CrdtType.LWW_REGISTER, "r" + i);
        client.perform(i, 1, Operation.newBuilder().setAssign(large).build());
        client.results();
      }
      client.watch(watch(1).setPrefix("r"));
      int told = 0;
      Changes frame;
      do {
        frame = changes(client);
        told += frame.getChangesCount();
        assertThat(frame.getSerializedSize()).isLessThan(256 << 10);
      } while (!frame.getComplete());
      assertThat(told).isEqualTo(10);
    }
  }

  @Test
  void valueThatDoesNotFitAFrame_isToldAsThat_andTheOthersAsEver(TestInfo test) {
    try (SessionClient client = greeted(test)) {
      client.bind(1, CrdtType.GSET, "set");
      client.perform(0, 1, add(1));
      client.results();
      for (int i = 1; i <= 4; i++) {
        Value element = Value.newBuilder().setText(i + "x".repeat(90_000)).build();
        client.perform(1, i, Operation.newBuilder().setAddElement(element).build());
        client.results();
      }
      client.watch(watch(1));
      List<Change> all = new ArrayList<>();
      Changes frame;
      do {
        frame = changes(client);
        all.addAll(frame.getChangesList());
      } while (!frame.getComplete());
      assertThat(all).extracting(Change::getName).containsExactlyInAnyOrder("n", "set");
      assertThat(all)
          .filteredOn(change -> change.getName().equals("set"))
          .extracting(change -> change.getValue().getRefusal().getReason())
          .containsExactly(Reason.TOO_LARGE);
    }
  }

  @Test
  void watchThatCannotBe_isRefused_andTheOthersGoOn(TestInfo test) {
    try (SessionClient client = greeted(test)) {
      client.watch(watch(1));
      assertThat(changes(client).getComplete()).isTrue();
      assertRefused(client, watch(1), Reason.INVALID);
      assertRefused(client, watch(2).setCrdt(CrdtName.newBuilder().setName("n")), Reason.INVALID);
      assertRefused(client, watch(2).setCrdt(name("")), Reason.INVALID);
      assertRefused(client, watch(2).setPrefix("x".repeat(100_000)), Reason.INVALID);
      client.watch(watch(2)).watch(watch(3));
      changes(client);
      changes(client);
      assertRefused(client, watch(4), Reason.LIMIT);

      client.unwatch(2);
      client.watch(watch(4));
      assertThat(changes(client).getComplete()).isTrue();
      client.perform(0, 1, add(1), read());
      List<Long> numbers = new ArrayList<>();
      while (numbers.size() < 3) {
        var frame = client.next();
        if (frame.hasChanges()) {
          assertThat(told(frame.getChanges())).containsExactly("n=1");
          numbers.add(frame.getChanges().getWatch());
        }
      }
      assertThat(numbers).containsExactlyInAnyOrder(1L, 3L, 4L);
    }
  }

  private static void assertRefused(SessionClient client, Watch.Builder watch, Reason reason) {
    client.watch(watch);
    Changes refused = changes(client);
    assertThat(refused.getWatch()).isEqualTo(watch.getWatch());
    assertThat(refused.getRefusal().getReason()).as("%s", refused).isEqualTo(reason);
  }

  private static SessionClient greeted(TestInfo test) {
    SessionClient client = new SessionClient(node);
    client.greet(test.getDisplayName(), ByteString.EMPTY);
    return client;
  }

  private static Watch.Builder watch(long number) {
    return Watch.newBuilder().setWatch(number);
  }

  private static CrdtName name(String name) {
    return CrdtName.newBuilder().setName(name).setType(CrdtType.PNCOUNTER).build();
  }

  private static Changes changes(SessionClient client) {
    ServerFrame frame = client.next();
    assertThat(frame.hasChanges()).as("%s", frame).isTrue();
    return frame.getChanges();
  }

  /** Merges the frames of the initial state, whose end may come in a frame of its own. */
  private static Changes initial(SessionClient client) {
    Changes.Builder all = Changes.newBuilder();
    while (!all.getComplete()) {
      all.mergeFrom(changes(client));
    }
    return all.build();
  }

  private static List<String> told(Changes changes) {
    return changes.getChangesList().stream()
        .map(change -> change.getName() + "="
            + (change.getValue().hasDone() ? "done" : change.getValue().getCount()))
        .toList();
  }

  /** All that is told until then; results come in between. */
  private static List<String> toldUntil(SessionClient client, String last) {
    List<String> all = new ArrayList<>();
    while (!all.contains(last)) {
      all.addAll(told(client.next().getChanges()));
    }
    return all;
  }

  private static String text(Changes changes) {
    List<Value> values = changes.getChanges(0).getValue().getValues().getElementsList();
    return values.get(0).getText();
  }
}

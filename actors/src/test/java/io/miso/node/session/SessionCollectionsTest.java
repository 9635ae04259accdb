package io.miso.node.session;

import static io.miso.node.session.SessionClient.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Item;
import io.miso.grpc.session.v1.ListObject;
import io.miso.grpc.session.v1.ListObjects;
import io.miso.grpc.session.v1.ListedCrdt;
import io.miso.grpc.session.v1.ObjectIds;
import io.miso.grpc.session.v1.ObjectList;
import io.miso.grpc.session.v1.Page;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Watch;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** How sessions see the collection types, and how they list names and objects in pages. */
final class SessionCollectionsTest {
  private static MisoNode node;

  @BeforeAll
  static void start() {
    node = MisoNode.start(TestNodes.settings("grpc.port = 0, discovery.methods = [config]"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void clientThatKnowsCollections_seesTheirTypes() {
    score(ObjectKey.defaultOf("new"), "board");
    try (SessionClient client = connect("new", true)) {
      assertThat(names(client, ListObject.newBuilder()).getCrdts(0).getType())
          .isEqualTo(CrdtType.SORTED_SET);

      Change change = firstChange(client);

      assertThat(change.getType()).isEqualTo(CrdtType.SORTED_SET);
      assertThat(change.getValue().getItems().getItemsList())
          .extracting(Item::getScore)
          .containsExactly(2.5);
    }
  }

  @Test
  void releasedClient_seesTheirViews() {
    score(ObjectKey.defaultOf("old"), "board");
    try (SessionClient client = connect("old", false)) {
      assertThat(names(client, ListObject.newBuilder()).getCrdts(0).getType())
          .isEqualTo(CrdtType.OR_MAP);
      client.bind(0, CrdtType.OR_MAP, "board").perform(0, 1, read());
      assertThat(client.results().getResults(0).getMap().getEntriesCount()).isEqualTo(1);

      Change change = firstChange(client);

      assertThat(change.getType()).isEqualTo(CrdtType.OR_MAP);
      assertThat(change.getValue().getMap().getEntriesCount()).isEqualTo(1);
    }
  }

  @Test
  void namesAndObjects_areListedInPages() {
    for (String name : List.of("a", "x1", "x2", "x3", "z")) {
      score(ObjectKey.defaultOf("pages"), name);
      score(new ObjectKey("pages", name), "board");
    }
    Page.Builder page = Page.newBuilder().setPrefix("x").setLimit(2);
    try (SessionClient client = connect("pages", true)) {
      ObjectList names = names(client, ListObject.newBuilder().setPage(page));
      ObjectIds ids = objects(client, page).getObjectIds();
      assertThat(names.getCrdtsList()).extracting(ListedCrdt::getName).containsExactly("x1", "x2");
      assertThat(ids.getObjectIdsList()).containsExactly("x1", "x2");

      names = names(client, ListObject.newBuilder().setPage(page.setCursor(names.getNext())));
      ids = objects(client, page.setCursor(ids.getNext())).getObjectIds();
      assertThat(names.getCrdtsList()).extracting(ListedCrdt::getName).containsExactly("x3");
      assertThat(ids.getObjectIdsList()).containsExactly("x3");
      assertThat(List.of(names.getNext(), ids.getNext())).containsOnly("");

      assertThat(objects(client, page.setLimit(1_001)).getRefusal().getField())
          .isEqualTo("page.limit");
    }
  }

  @Test
  void watchOfALog_omitsSentEntries_onlyIfTheClientKeepsThem() {
    for (boolean keeps : List.of(true, false)) {
      String function = "keeps-" + keeps;
      append(function);
      try (SessionClient client = connect(function, true, keeps)) {
        assertThat(firstChange(client).getValue().getItems().getItemsCount()).isEqualTo(1);
        append(function);

        Change change = Stream.generate(client::next)
            .flatMap(frame -> frame.getChanges().getChangesList().stream())
            .findFirst()
            .orElseThrow();

        assertThat(change.getValue().getItems().getItemsCount()).isEqualTo(keeps ? 1 : 2);
        assertThat(change.getKnownCount()).isEqualTo(keeps ? 1 : 0);
      }
    }
  }

  private static void append(String function) {
    node.operations()
        .change(
            new CrdtKey(ObjectKey.defaultOf(function), "sales", io.miso.crdt.CrdtType.LOG),
            new Update.Append(io.miso.crdt.Value.of("tea"), 0))
        .toCompletableFuture()
        .join();
  }

  private static SessionClient connect(String function, boolean collections) {
    return connect(function, collections, false);
  }

  private static SessionClient connect(String function, boolean collections, boolean keepsEntries) {
    SessionClient client = new SessionClient(node);
    client.say(ClientFrame.newBuilder()
        .setHello(Hello.newBuilder()
            .setProtocolVersion(1)
            .setFunction(function)
            .setParts(true)
            .setKnownEntries(keepsEntries)
            .setCollections(collections)));
    assertThat(client.next().getWelcome().getRevision()).isEqualTo(3);
    return client;
  }

  private static void score(ObjectKey object, String name) {
    node.operations()
        .change(
            new CrdtKey(object, name, io.miso.crdt.CrdtType.SORTED_SET),
            new Update.SetScore(io.miso.crdt.Value.of("ann"), 2.5))
        .toCompletableFuture()
        .join();
  }

  private static Change firstChange(SessionClient client) {
    return client.watch(Watch.newBuilder().setWatch(1)).next().getChanges().getChanges(0);
  }

  private static ObjectList names(SessionClient client, ListObject.Builder list) {
    return client
        .ask(Request.newBuilder().setNumber(1).setList(list))
        .next()
        .getResponse()
        .getList();
  }

  private static Response objects(SessionClient client, Page.Builder page) {
    ListObjects.Builder list = ListObjects.newBuilder().setPage(page);
    return client
        .ask(Request.newBuilder().setNumber(1).setListObjects(list))
        .next()
        .getResponse();
  }
}

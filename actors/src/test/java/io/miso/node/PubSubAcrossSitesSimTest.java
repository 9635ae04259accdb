package io.miso.node;

import static io.miso.grpc.replication.v1.TopicKind.TOPIC_KIND_CHANNEL;
import static io.miso.grpc.replication.v1.TopicKind.TOPIC_KIND_PATTERN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.TopicKind;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.broadcast.Message;
import io.miso.node.replication.broadcast.Topic;
import io.miso.node.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Pub/sub messages between whole nodes that are not each other's peers. */
final class PubSubAcrossSitesSimTest {
  private final Sites sites = new Sites(Map.of());
  private final SimulatedCluster cluster = sites.cluster;

  @AfterEach
  void close() {
    sites.close();
  }

  @Test
  void message_goesOnlyToSitesThatMayReadItAndHaveASubscriber() {
    int cloud = sites.start("cloud", "");
    sites.start("north", "cloud");
    sites.start("north", "");
    int a = sites.start("a", "north", "a/", "all/");
    int behindA = sites.start("a", "");
    int b = sites.start("b", "cloud", "b/", "all/");
    int deaf = sites.start("c", "cloud", "c/", "all/");
    sites.advance(3);
    sites.run(behindA, b, deaf);
    List<String> atCloud = subscribe(cloud, TOPIC_KIND_PATTERN, "*");
    List<String> atA = subscribe(behindA, TOPIC_KIND_CHANNEL, "all/news");
    List<String> atB = subscribe(b, TOPIC_KIND_PATTERN, "*");
    List<String> atDeaf = subscribe(deaf, TOPIC_KIND_PATTERN, "all/other*");
    sites.advance(3);

    publish(behindA, "a/own", "all/news", "b/foreign", "local");
    sites.advance(1);
    publish(b, "all/news", "all/unheard");
    sites.advance(1);
    publish(cloud, "a/own", "b/own");
    sites.advance(1);

    assertThat(atCloud).containsExactly("a/own", "all/news", "all/news", "all/unheard");
    assertThat(atA).containsExactly("all/news");
    assertThat(atB).containsExactly("all/news", "b/own");
    assertThat(atDeaf).isEmpty();
    assertThat(broadcasts(b).peers()).isEmpty();
    assertThat(broadcasts(a).peers()).hasSize(1);

    cluster.crash(behindA);
    List<String> atGateway = listen(a);
    sites.advance(2);
    publish(b, "all/news");
    sites.advance(1);
    assertThat(atGateway).as("after the last subscriber has gone").isEmpty();
  }

  @Test
  void sitesWithSeveralUplinks_getEachMessageOnceAndInOrder_andNeverTwiceDuringAFailover() {
    sites.start("cloud", "");
    sites.start("cloud", "");
    int[] shops = IntStream.range(0, 6)
        .map(i -> sites.start(i < 3 ? "a" : "b", i % 3 == 2 ? "" : "cloud"))
        .toArray();
    sites.advance(3);
    sites.run(shops);
    int publisher = shops[2];
    List<List<String>> heard = IntStream.of(shops)
        .filter(node -> node != publisher)
        .mapToObj(node -> subscribe(node, TOPIC_KIND_PATTERN, "*"))
        .toList();
    sites.advance(3);
    List<String> channels = IntStream.range(100, 260).mapToObj(String::valueOf).toList();

    for (int i = 0; i < channels.size(); i++) {
      publish(publisher, channels.get(i));
      cluster.advance(Duration.ofMillis(i < 30 ? 2 : 200));
      if (i == 40) {
        cluster.network().isolate(cluster.node(sites.parentOf(shops[3])));
      } else if (i == 110) {
        cluster.network().heal();
      }
    }
    sites.advance(1);

    assertThat(heard)
        .allSatisfy(all -> assertThat(all)
            .isSorted()
            .doesNotHaveDuplicates()
            .containsAll(channels.subList(0, 40))
            .containsAll(channels.subList(100, 110))
            .containsAll(channels.subList(150, 160)));
  }

  @Test
  void message_followsEarlierWritesThroughARelayAndAnUplinkWithALongInterval() {
    int cloud = sites.start("cloud", "");
    int gateway = sites.start("a", "cloud", Map.of("miso.site.uplink.interval", "30 s"));
    int relay = sites.start("a", "");
    int far = sites.startBehindRelay("a", relay, gateway);
    sites.run(cloud, relay, far);
    sites.advance(3);
    List<Integer> replicasAtArrival = new CopyOnWriteArrayList<>();
    broadcasts(cloud).listen((messages, handled) -> {
      messages.forEach(each -> replicasAtArrival.add(sites.replicas(cloud)));
      handled.run();
    });
    List<String> atFar = subscribe(far, TOPIC_KIND_CHANNEL, "down");

    for (String key : List.of("one", "two")) {
      sites.add(
          far, new CrdtKey(ObjectKey.database(Sites.FUNCTION, 0), key, CrdtType.PNCOUNTER), 1);
      publish(far, "up");
      sites.advance(1);
    }
    publish(cloud, "down");
    sites.advance(1);

    assertThat(replicasAtArrival).containsExactly(1, 2);
    assertThat(atFar).containsExactly("down");
  }

  private Broadcasts broadcasts(int node) {
    return cluster.node(node).broadcasts();
  }

  private List<String> subscribe(int node, TopicKind kind, String name) {
    broadcasts(node).setSubscribers(topic(kind, name), 1);
    return listen(node);
  }

  /** Returns the channels of all messages that reach a node from now on, with or without a subscriber. */
  private List<String> listen(int node) {
    List<String> channels = new CopyOnWriteArrayList<>();
    broadcasts(node).listen((messages, handled) -> {
      messages.forEach(each -> channels.add(each.channel().name().toStringUtf8()));
      handled.run();
    });
    return channels;
  }

  private void publish(int node, String... channels) {
    for (String channel : channels) {
      broadcasts(node)
          .publish(new Message(topic(TOPIC_KIND_CHANNEL, channel), ByteString.EMPTY), false);
    }
  }

  private static Topic topic(TopicKind kind, String name) {
    return new Topic(Sites.FUNCTION, kind, ByteString.copyFromUtf8(name));
  }
}

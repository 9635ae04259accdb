package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.Filter;
import io.miso.sdk.MatchChange;
import io.miso.sdk.MatchChange.Kind;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.miso.sdk.remote.Relay;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a watcher is told of a time in which there was no connection to the daemon. */
@Timeout(60)
@SuppressWarnings("try") // a watch is closed, and not asked
final class ResumedWatchTest {

  @Test
  void afterABrokenConnection_onlyWhatDiffersIsTold() throws Exception {
    Recorder<CrdtChange> told = new Recorder<>();
    try (MisoNode node = TwoNodes.start("here", List.of());
        Relay relay = new Relay(node.port());
        Miso miso = connect(relay);
        Miso local = EmbeddedMiso.of(node, "f");
        Watch watch = miso.statefulObject().watch(told)) {
      assertThat(told.next()).isEqualTo(Recorder.COMPLETE);
      StatefulObject object = local.statefulObject();
      for (String name : List.of("same", "changed", "deleted")) {
        object.getPNCounter(name).add(1);
        assertThat(text(told.next())).isEqualTo(name + " 1");
      }

      relay.block();
      object.getPNCounter("changed").add(1);
      object.deleteCrdt("deleted");
      object.getPNCounter("new").add(1);
      relay.pass();

      assertThat(List.of(text(told.next()), text(told.next()), text(told.next())))
          .containsExactlyInAnyOrder("changed 2", "new 1", "deleted 0");
      object.getPNCounter("same").add(1);
      assertThat(text(told.next())).isEqualTo("same 2");
    }
  }

  @Test
  void liveQuery_reportsOnlyTheDifferencesAfterABrokenConnection() throws Exception {
    Recorder<MatchChange<QueryContract.Sensor>> told = new Recorder<>();
    try (MisoNode node = TwoNodes.start("here", List.of());
        Relay relay = new Relay(node.port());
        Miso miso = connect(relay);
        Miso local = EmbeddedMiso.of(node, "f");
        Watch watch = miso.documents("state", QueryContract.SENSOR)
            .where(Filter.field("/site").is("a"))
            .watch(told)) {
      assertThat(told.next()).isEqualTo(Recorder.COMPLETE);
      for (String id : List.of("same", "changed", "moved")) {
        QueryContract.put(local, id, "a", 1);
        assertThat(told.next()).isEqualTo(QueryContract.change(Kind.ENTERED, id, 1));
      }

      relay.block();
      QueryContract.put(local, "changed", "a", 2);
      QueryContract.put(local, "moved", "b", 2);
      QueryContract.put(local, "new", "a", 1);
      relay.pass();

      assertThat(List.of(told.next(), told.next(), told.next()))
          .containsExactlyInAnyOrder(
              QueryContract.change(Kind.CHANGED, "changed", 2),
              QueryContract.change(Kind.LEFT, "moved", 1),
              QueryContract.change(Kind.ENTERED, "new", 1));
      QueryContract.put(local, "same", "a", 2);
      assertThat(told.next()).isEqualTo(QueryContract.change(Kind.CHANGED, "same", 2));
    }
  }

  private static String text(Object told) {
    CrdtChange change = (CrdtChange) told;
    return change.crdt().name() + " " + change.getPNCounter();
  }

  private static Miso connect(Relay relay) {
    return Clients.of(relay.port(), "f").replicaId("instance").connect();
  }
}

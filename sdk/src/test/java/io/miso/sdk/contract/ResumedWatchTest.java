package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.sdk.CrdtChange;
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

  private static String text(Object told) {
    CrdtChange change = (CrdtChange) told;
    return change.crdt().name() + " " + change.getPNCounter();
  }

  private static Miso connect(Relay relay) {
    return Clients.of(relay.port(), "f").replicaId("instance").connect();
  }
}

package io.miso.node.simulation.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.tombstone.TombstoneRule;
import io.miso.node.operation.Update;
import io.miso.node.replication.broadcast.Message;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.simulation.core.Violation;
import io.miso.node.site.SitePermit;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Shows that each check of the fleet simulation can fail. */
@Tag("long")
@ExtendWith(QuietLog.class)
final class BrokenFleetSimTest {
  private static final int SITES = 2;
  private static final int MAX_SEEDS = 30;

  /** The seeds with which a sound fleet has passed. */
  private static final Set<Integer> CONTROLLED = ConcurrentHashMap.newKeySet();

  /** Collects the violations, so that one run can show several. */
  private abstract static class Broken implements Variant {
    private final Set<String> violations = new LinkedHashSet<>();

    @Override
    public void violated(Violation violation) {
      violations.add(String.valueOf(violation.getMessage()));
    }
  }

  /** The first seed usually shows all violations. */
  private static void assertCaught(Broken broken, String... expected) {
    List<String> missing = new ArrayList<>(List.of(expected));
    for (int seed = 0; seed < MAX_SEEDS && !missing.isEmpty(); seed++) {
      assertSoundFleetPasses(seed);
      var unused = FleetRun.small(seed, SITES, broken, false).run();
      missing.removeIf(text -> broken.violations.stream().anyMatch(each -> each.contains(text)));
    }
    assertThat(missing).as("violations that no run shows").isEmpty();
  }

  /** The control: a violation counts only if the same run has none without the defect. */
  private static void assertSoundFleetPasses(int seed) {
    if (!CONTROLLED.contains(seed)) {
      // Variant.SOUND would differ from the broken fleets, whose frames arrive inflated.
      assertThatCode(FleetRun.small(seed, SITES, new Variant() {}, false)::run)
          .as("the sound fleet of seed %d", seed)
          .doesNotThrowAnyException();
      CONTROLLED.add(seed);
    }
  }

  @Test
  void uplinksThatAcknowledgeWithoutDelivering_areCaught() {
    Broken broken = new Broken() {
      @Override
      public List<PeerFrame> onUplink(PeerFrame sent) {
        Batch empty =
            Batch.newBuilder().setSequence(sent.getBatch().getSequence()).build();
        return List.of(sent.hasBatch() ? Frames.batch(empty) : sent);
      }
    };

    assertCaught(broken, "has not converged", "the result of a sync is wrong");
  }

  @Test
  void uplinksThatLoseOrEmptyRequests_areCaught() {
    Broken broken = new Broken() {
      @Override
      public List<PeerFrame> onUplink(PeerFrame sent) {
        if (sent.hasRightsRequest()) {
          PeerFrame.Builder forNothing = sent.toBuilder();
          forNothing.getRightsRequestBuilder().setTotal(0);
          return List.of(forNothing.build());
        }
        return sent.hasRelayRequest() ? List.of() : List.of(sent);
      }

      @Override
      public List<Message> messages(List<Message> received) {
        return List.of();
      }
    };

    assertCaught(
        broken, "still has the tombstone", "a sync at rest", "cannot sell", "misses message");
  }

  @Test
  void nodesThatMisapplyUpdates_andRepeatMessages_areCaught() {
    Broken broken = new Broken() {
      @Override
      public Update update(Update requested) {
        if (requested instanceof Update.SetAdd add) {
          return new Update.SetRemove(add.element());
        }
        if (requested instanceof Update.Lasting withTtl) {
          return withTtl.update();
        }
        return requested instanceof Update.CounterSubtract ? new Update.CounterAdd(1) : requested;
      }

      @Override
      public List<Message> messages(List<Message> received) {
        return Stream.concat(received.stream(), received.stream()).toList();
      }
    };

    assertCaught(
        broken,
        "is lost",
        "after its last deadline",
        "has not expired",
        "is oversold",
        "twice",
        "out of order");
  }

  @Test
  void parentThatIgnoresCertificates_isCaught() {
    Broken broken = new Broken() {
      @Override
      public Optional<SitePermit> childPermit(Optional<SitePermit> real) {
        return Optional.empty();
      }
    };

    assertCaught(broken, "in a BATCH outside the grant", "which is outside its grant");
  }

  @Test
  void tombstonesThatDoNotWaitForOtherSites_areCaught() {
    Broken broken = new Broken() {
      @Override
      public Replication replication(Replication sound) {
        return (Replication) Proxy.newProxyInstance(
            Replication.class.getClassLoader(),
            new Class<?>[] {Replication.class},
            (proxy, method, arguments) -> method.getName().equals("relayedTombstones")
                ? TombstoneRule.Relayed.NONE
                : method.invoke(sound, arguments));
      }
    };

    assertCaught(broken, "has returned on", "still has the deleted");
  }
}

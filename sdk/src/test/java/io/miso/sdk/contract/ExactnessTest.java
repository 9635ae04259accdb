package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.node.Effort;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.WhileAway;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.miso.sdk.remote.Relay;
import io.miso.sdk.remote.ReservedPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every call counts as what its caller was told, whatever becomes of the connection and the daemon, over real sockets. */
@Timeout(120)
final class ExactnessTest {

  private static final int CALLERS = 16;
  private static final String FUNCTION = "f";

  /** Where the counter begins in each life of the node, so that an answer tells which life it is from. */
  private static final long LIFE = 1_000_000;

  @Test
  void connectionThatIsCutAHundredTimes_leavesTheCounterExact_andNothingUnconfirmed()
      throws Exception {
    int calls = Effort.of(4_800, 100_000);
    int cuts = 100;
    try (MisoNode node = start(0);
        Relay relay = new Relay(node.port());
        Miso miso = connect(relay)) {
      Calls told = new Calls();
      AtomicInteger connectionsCut = new AtomicInteger();

      told.add(miso, calls, done -> {
        if (done % (calls / cuts) == calls / cuts / 2) {
          // If the previous cut was late, the client has yet to reconnect.
          Wait.until("there is a connection to cut", () -> relay.cut(true));
          connectionsCut.incrementAndGet();
        }
      });

      assertThat(connectionsCut).hasValue(cuts);
      assertThat(told.unconfirmed).hasValue(0);
      assertThat(told.unavailable).hasValue(0);
      assertThat(valueOf(node)).isEqualTo(calls);
      assertThat(told.answers).as("each value once").hasSize(calls);
      assertThat(told.answers.first()).isEqualTo(1);
      assertThat(told.answers.last()).isEqualTo(calls);
    }
  }

  /**
   * What a node knew is lost with it, so the counter begins anew in each life. Each call is answered, unconfirmed or unavailable, and of those:
   * what is answered was applied in the life of its answer, what is unavailable was not applied, and what is unconfirmed was applied once or
   * not at all. So in each life the counter is at least the number of its answers, and together the lives are beyond that by no more than
   * the unconfirmed calls; in the last one, after which nothing was lost, it is that number.
   */
  @Test
  void nodeThatIsRestartedWhileConnectionsAreCut_accountsForEveryCall() throws Exception {
    int calls = Effort.of(7_680, 15_360);
    int restarts = 2;
    int cuts = 20;
    try (ReservedPort port = new ReservedPort();
        Lives lives = new Lives(port.number());
        Relay relay = new Relay(port.number());
        Miso miso = connect(relay)) {
      Calls told = new Calls();

      told.add(miso, calls, done -> {
        if (done % (calls / (restarts + 1)) == 0 && done < calls) {
          relay.block();
          lives.restart();
          relay.pass();
        } else if (done % (calls / cuts) == calls / cuts / 2) {
          relay.cut(true);
        }
      });

      assertThat(lives.number).isEqualTo(restarts);
      assertThat(told.answers.size() + told.unconfirmed.get() + told.unavailable.get())
          .isEqualTo(calls);
      assertThat(told.unconfirmed.get()).isLessThanOrEqualTo(restarts * CALLERS);
      int beyondAnswers = 0;
      for (int life = 0; life <= restarts; life++) {
        int answered = told.answeredIn(life);
        long applied = told.answers.lower((life + 1) * LIFE) - life * LIFE;
        assertThat(applied).as("in life %d", life).isGreaterThanOrEqualTo(answered);
        beyondAnswers += (int) (applied - answered);
      }
      assertThat(beyondAnswers).isLessThanOrEqualTo(told.unconfirmed.get());
      assertThat(valueOf(lives.node) - restarts * LIFE).isEqualTo(told.answeredIn(restarts));
    }
  }

  /** What callers were told. */
  private static final class Calls {
    private final ConcurrentSkipListSet<Long> answers = new ConcurrentSkipListSet<>();
    private final AtomicInteger unconfirmed = new AtomicInteger();
    private final AtomicInteger unavailable = new AtomicInteger();
    private final AtomicInteger done = new AtomicInteger();

    /**
     * Adds 1 so many times.
     *
     * @param then told of how many are done, by the caller of each
     */
    void add(Miso miso, int calls, IntConsumer then) throws Exception {
      PNCounter counter = miso.statefulObject().getPNCounter("n");
      ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
      List<Future<?>> adding = new ArrayList<>();
      for (int caller = 0; caller < CALLERS; caller++) {
        adding.add(callers.submit(() -> {
          for (int i = 0; i < calls / CALLERS; i++) {
            add(counter);
            then.accept(done.incrementAndGet());
          }
        }));
      }
      callers.shutdown();
      for (Future<?> each : adding) {
        each.get();
      }
    }

    private void add(PNCounter counter) {
      try {
        long value = counter.add(1);
        assertThat(answers.add(value)).as("answered %d once", value).isTrue();
      } catch (MisoException.Unconfirmed e) {
        unconfirmed.incrementAndGet();
      } catch (MisoException.Unavailable e) {
        unavailable.incrementAndGet();
      }
    }

    int answeredIn(int life) {
      return answers.subSet(life * LIFE, (life + 1) * LIFE).size();
    }
  }

  /** One node after the other on one port, each of which ends without a word and knows nothing of the one before. */
  private static final class Lives implements AutoCloseable {
    private final int port;
    private MisoNode node;
    private int number;

    Lives(int port) {
      this.port = port;
      this.node = start(port);
    }

    @Override
    public void close() {
      node.close();
    }

    void restart() {
      node.system().terminate();
      node.system().getWhenTerminated().toCompletableFuture().join();
      node = start(port);
      number++;
      EmbeddedMiso.of(node, FUNCTION).statefulObject().getPNCounter("n").add(number * LIFE);
    }
  }

  private static MisoNode start(int port) {
    Map<String, Object> settings = Map.of(
        "miso.grpc.port",
        port,
        "miso.discovery.methods",
        List.of("config"),
        "miso.peers.redial-max",
        "200ms");
    return MisoNode.start(
        NodeSettings.from(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load())));
  }

  private static Miso connect(Relay relay) {
    return Clients.of(relay.port(), FUNCTION)
        .replicaId("instance")
        .callTimeout(Duration.ofSeconds(60))
        .whileAway(WhileAway.buffer(1_000, Duration.ofSeconds(60)))
        .connect();
  }

  private static long valueOf(MisoNode node) {
    return EmbeddedMiso.of(node, FUNCTION).statefulObject().getPNCounter("n").getValue();
  }
}

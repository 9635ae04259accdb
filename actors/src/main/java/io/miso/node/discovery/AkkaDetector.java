package io.miso.node.discovery;

import akka.remote.DeadlineFailureDetector;
import akka.remote.FailureDetector;
import akka.remote.PhiAccrualFailureDetector;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.settings.NodeSettings.Peers;
import io.miso.node.settings.NodeSettings.PhiAccrual;
import java.time.Duration;
import java.util.function.Function;
import scala.concurrent.duration.FiniteDuration;

/**
 * One of Akka's failure detectors, driven by an injected time. Akka Remote itself is never started.
 *
 * <p>The phi-accrual detector is that of Hayashibara, Defago, Yared and Katayama, "The phi accrual
 * failure detector" (2004): phi grows with the length of a silence, relative to the mean and the
 * deviation of the observed intervals. It does not learn from an interval that it would have
 * suspected, so a partition does not make it more tolerant.
 */
public final class AkkaDetector implements Liveness.Detector {
  private final GivenTime time = new GivenTime();
  private final FailureDetector detector;
  private long lastHeartbeatMs;

  private AkkaDetector(Function<GivenTime, FailureDetector> detector) {
    this.detector = detector.apply(time);
  }

  /** Returns a liveness tracker with the configured detector. */
  public static Liveness liveness(Peers settings) {
    return new Liveness(() -> of(settings), settings.acceptablePause());
  }

  private static AkkaDetector of(Peers settings) {
    return switch (settings.failureDetector()) {
      case PHI_ACCRUAL -> new AkkaDetector(time -> phiAccrual(settings, time));
      case DEADLINE ->
        new AkkaDetector(time -> new DeadlineFailureDetector(
            scala(settings.acceptablePause()), scala(settings.heartbeatInterval()), time));
    };
  }

  private static FailureDetector phiAccrual(Peers settings, GivenTime time) {
    PhiAccrual phi = settings.phiAccrual();
    return new PhiAccrualFailureDetector(
        phi.threshold(),
        phi.maxSamples(),
        scala(phi.minStdDeviation()),
        scala(settings.acceptablePause()),
        scala(settings.heartbeatInterval()),
        time);
  }

  @Override
  public void heartbeat(long nowMs) {
    time.ms = nowMs;
    lastHeartbeatMs = nowMs;
    detector.heartbeat();
  }

  /**
   * Akka's detector measures from the last heartbeat, whereas the silence is measured from the last
   * frame of any kind, which may be later.
   */
  @Override
  public boolean suspects(long silentMs) {
    time.ms = lastHeartbeatMs + silentMs;
    return !detector.isAvailable();
  }

  private static FiniteDuration scala(Duration duration) {
    return scala.jdk.javaapi.DurationConverters.toScala(duration);
  }

  /** Implements the specialized method too, because Scala calls it for the unboxed value. */
  private static final class GivenTime extends FailureDetector.Clock {
    private long ms;

    @Override
    public Object apply() {
      return ms;
    }

    @Override
    public long apply$mcJ$sp() {
      return ms;
    }
  }
}

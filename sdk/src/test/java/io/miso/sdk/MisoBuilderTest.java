package io.miso.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MisoBuilderTest {

  private static MisoBuilder with(Map<String, String> environment) {
    return Miso.builder().environment(environment);
  }

  @Test
  void functionAlone_findsTheDaemonOnThisMachine() throws UnknownHostException {
    ConnectionSettings settings = with(Map.of("MISO_FUNCTION_NAME", "sums")).settings();

    assertThat(settings.address()).isEqualTo("127.0.0.1:5001");
    assertThat(settings.function()).isEqualTo("sums");
    assertThat(settings.nodeName()).isEmpty();
    assertThat(settings.replicaId()).isEqualTo(InetAddress.getLocalHost().getHostName());
    assertThat(settings.callTimeout()).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void environment_setsEverythingThatFunctionsPublish() {
    ConnectionSettings settings = with(Map.of(
            "MISO_HOST_IP", "10.1.2.3",
            "MISO_HOST_PORT", " 6001 ",
            "MISO_FUNCTION_NAME", "sums",
            "MISO_NODE_NAME", "edge-1",
            "MISO_REPLICA_ID", "sums-abc"))
        .settings();

    assertThat(settings.address()).isEqualTo("10.1.2.3:6001");
    assertThat(settings.nodeName()).isEqualTo("edge-1");
    assertThat(settings.replicaId()).isEqualTo("sums-abc");
  }

  @Test
  void settersAndAddressesOfVersion6_winOverTheEnvironment() {
    ConnectionSettings settings = with(Map.of(
            "MISO_HOST_IP", "10.1.2.3", "MISO_FUNCTION_NAME", "sums"))
        .host("::1")
        .port(7001)
        .function("products")
        .replicaId("p-1")
        .settings();

    assertThat(settings.address()).isEqualTo("[::1]:7001");
    assertThat(settings.function()).isEqualTo("products");
    assertThat(settings.replicaId()).isEqualTo("p-1");
  }

  @ParameterizedTest
  @ValueSource(strings = {" ::1 ", "[::1]", "::1"})
  void addressOfVersion6_needsNoBrackets(String host) {
    Map<String, String> environment =
        Map.of("MISO_HOST_IP", host, "MISO_FUNCTION_NAME", "sums", "MISO_HOST_PORT", " ");
    assertThat(with(environment).settings().address()).isEqualTo("[::1]:5001");
  }

  @Test
  void hostWithAPort_namesTheVariable() {
    assertThat(refused(with(Map.of("MISO_HOST_IP", "edge-7:5001", "MISO_FUNCTION_NAME", "sums")))
            .field())
        .isEqualTo("MISO_HOST_IP");
  }

  @Test
  void hostNameOfTheContainer_namesTheInstance() {
    ConnectionSettings settings =
        with(Map.of("MISO_FUNCTION_NAME", "sums", "HOSTNAME", "sums-7f9c")).settings();

    assertThat(settings.replicaId()).isEqualTo("sums-7f9c");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "  "})
  void noFunction_namesTheVariable(String function) {
    assertThat(refused(with(Map.of("MISO_FUNCTION_NAME", function))).field())
        .isEqualTo("MISO_FUNCTION_NAME");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "65536", "-1", "http"})
  void unusablePort_namesTheVariable(String port) {
    MisoException.InvalidRequest refused =
        refused(with(Map.of("MISO_FUNCTION_NAME", "sums", "MISO_HOST_PORT", port)));

    assertThat(refused.field()).isEqualTo("MISO_HOST_PORT");
    assertThat(refused).hasMessageContaining("'" + port + "'");
  }

  @Test
  void restoreMode_comesFromTheSetter_theEnvironment_orTheNode() {
    MisoBuilder reads = with(Map.of("MISO_RESTORE_MODE", "reads")).function("sums");

    assertThat(with(Map.of()).function("sums").settings().restoreMode())
        .isEqualTo(RestoreMode.NODE_DEFAULT);
    assertThat(reads.settings().restoreMode()).isEqualTo(RestoreMode.READS);
    assertThat(reads.restoreMode(RestoreMode.NEVER).settings().restoreMode())
        .isEqualTo(RestoreMode.NEVER);
    assertThat(
            refused(with(Map.of("MISO_RESTORE_MODE", "far")).function("sums")).field())
        .isEqualTo("MISO_RESTORE_MODE");
  }

  @Test
  void timeoutOfNothing_isRefused() {
    MisoException.InvalidRequest refused = catchThrowableOfType(
        MisoException.InvalidRequest.class, () -> Miso.builder().callTimeout(Duration.ZERO));

    assertThat(refused.field()).isEqualTo("callTimeout");
  }

  @Test
  void session_isResumed_andOperationsWaitForAnAttempt_unlessSetOtherwise() {
    MisoBuilder builder =
        with(Map.of("MISO_FUNCTION_NAME", "sums")).connectTimeout(Duration.ofSeconds(2));
    assertThat(builder.settings().session())
        .isEqualTo(new SessionSettings(
            new WhileAway(100_000, Duration.ofSeconds(2), true), true, 4_096, 100_000));

    builder.whileAway(WhileAway.failFast()).resume(false).unanswered(10).waiting(20);
    assertThat(builder.settings().session())
        .isEqualTo(new SessionSettings(WhileAway.failFast(), false, 10, 20));
  }

  @Test
  void maxInFlightAndMaxQueued_setTheSameBounds_andErrorsNameThem() {
    MisoBuilder builder =
        with(Map.of("MISO_FUNCTION_NAME", "sums")).whileAway(WhileAway.failFast());

    assertThat(builder.maxInFlight(10).maxQueued(20).settings().session())
        .isEqualTo(new SessionSettings(WhileAway.failFast(), true, 10, 20));
    assertThat(
            catchThrowableOfType(MisoException.InvalidRequest.class, () -> builder.maxInFlight(0))
                .field())
        .isEqualTo("maxInFlight");
    assertThat(catchThrowableOfType(MisoException.InvalidRequest.class, () -> builder.maxQueued(-1))
            .field())
        .isEqualTo("maxQueued");
  }

  @Test
  void boundOfNothing_isRefused() {
    assertThat(catchThrowableOfType(
                MisoException.InvalidRequest.class, () -> Miso.builder().unanswered(0))
            .field())
        .isEqualTo("unanswered");
    assertThat(catchThrowableOfType(
                MisoException.InvalidRequest.class,
                () -> WhileAway.buffer(1, Duration.ofSeconds(-1)))
            .field())
        .isEqualTo("time");
  }

  private static MisoException.InvalidRequest refused(MisoBuilder builder) {
    return catchThrowableOfType(MisoException.InvalidRequest.class, builder::connect);
  }
}

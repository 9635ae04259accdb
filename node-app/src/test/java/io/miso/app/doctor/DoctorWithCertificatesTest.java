package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.security.Authority;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks that need the node's certificate, against a real node as the seed. */
final class DoctorWithCertificatesTest {
  @TempDir
  static Path directory;

  private static Path files;
  private static MisoNode seed;
  private static String peerAddress;

  @BeforeAll
  static void startSeed() throws IOException {
    files = Authority.create(directory.resolve("ca"), "edge").node("node");
    seed = MisoNode.start(NodeSettings.from(
        NodeEnvironment.of(variables()).overrides().withFallback(ConfigFactory.load())));
    peerAddress = "127.0.0.1:" + seed.peerPort();
  }

  @AfterAll
  static void stopSeed() {
    seed.close();
  }

  private static Map<String, String> variables(String... changes) {
    Map<String, String> variables = new HashMap<>(Map.of(
        "MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config",
        "MISO_CLUSTER_NAME", "Zürich 1",
        "MISO_STORAGE_MODE", "none",
        "MISO_GRPC_PORT", "0",
        "MISO_MANAGEMENT_PORT", "0",
        "MISO_PEER_HOST", "127.0.0.1",
        "MISO_PEER_PORT", "0",
        "MISO_SECURITY_DIR", files.toString()));
    for (int i = 0; i < changes.length; i += 2) {
      variables.put(changes[i], changes[i + 1]);
    }
    return variables;
  }

  private static Address closedPort() throws IOException {
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new Address("127.0.0.1", closed.getLocalPort());
    }
  }

  /** Examines a node that is not running. */
  private static List<String> lines(String... changes) throws IOException {
    return new Examination(closedPort(), variables(changes))
        .findings().stream().map(Finding::line).toList();
  }

  @Test
  void seedsAndTheirClocks_areCheckedOverTls() throws IOException {
    Address dead = closedPort();
    assertThat(lines("MISO_SEEDS", peerAddress + "," + dead, "MISO_TOKEN_FILE", "unused"))
        .contains(
            "OK       variables  the MISO variables are valid",
            "OK       security   the files in " + files + " are valid",
            "OK       seeds      " + peerAddress + " responds",
            "OK       clock      the clock of " + peerAddress + " agrees with this machine's")
        .anyMatch(line -> line.startsWith("WARNING  seeds      cannot connect to " + dead));
  }

  @Test
  void seedOfAnotherCluster_isAFault() throws IOException {
    assertThat(lines("MISO_SEEDS", peerAddress, "MISO_CLUSTER_NAME", "shop"))
        .anyMatch(line -> line.matches("FAULT +seeds .*cluster 'Zürich 1', not 'shop'.*"));
  }

  @Test
  void seedWithAnotherCa_isAFault() throws IOException {
    Path other = Authority.create(directory.resolve("other"), "edge").node("node");
    assertThat(lines("MISO_SEEDS", peerAddress, "MISO_SECURITY_DIR", other.toString()))
        .anyMatch(line -> line.matches("FAULT +seeds .*is not signed by a CA in ca.crt.*"));
  }

  @Test
  void missingFiles_andAPeerPortInUse_areFaults() throws IOException {
    assertThat(lines(
            "MISO_SECURITY_DIR", directory.toString(), "MISO_PEER_PORT", "" + seed.peerPort()))
        .anyMatch(line -> line.matches("FAULT +security .*tls.crt is missing"))
        .anyMatch(line -> line.matches("FAULT +ports .*\\(MISO_PEER_PORT\\) is in use.*"));
  }

  @Test
  void nodeThatWantsAToken_isNotMistakenForAnotherProgram() throws IOException {
    List<Finding> findings = new Examination(
            new Address("127.0.0.1", seed.port()), variables("MISO_GRPC_PORT", "" + seed.port()))
        .findings();
    assertThat(findings)
        .filteredOn(Finding::isFault)
        .singleElement()
        .extracting(Finding::line)
        .asString()
        .contains("rejected the status request", "MISO_TOKEN_FILE");
    assertThat(findings).extracting(Finding::check).contains("clock");
  }
}

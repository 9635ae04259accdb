package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.StorageStatus;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is wrong on a machine: each test makes it so. */
final class MachineChecksTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @TempDir
  private Path directory;

  private static LocalNetwork network(String name, boolean hasMulticast, String address, int bits)
      throws UnknownHostException {
    LocalNetwork.Subnet subnet = new LocalNetwork.Subnet(InetAddress.getByName(address), bits);
    return new LocalNetwork(
        List.of(new LocalNetwork.Interface(name, hasMulticast, List.of(subnet))), false);
  }

  private static String line(List<Finding> findings) {
    assertThat(findings).hasSize(1);
    return findings.get(0).line();
  }

  @Test
  void variables_thatMeanNothingOrCannotBe_areNamed() {
    assertThat(line(VariableCheck.of(Map.of("MISO_SEDS", "a:1")).findings()))
        .startsWith("WARNING")
        .contains("unknown variable MISO_SEDS; did you mean MISO_SEEDS?");
    VariableCheck refused = VariableCheck.of(Map.of("MISO_GRPC_PORT", "many"));
    assertThat(line(refused.findings())).startsWith("FAULT").contains("MISO_GRPC_PORT", "many");
    assertThat(refused.settings()).isEmpty();
    assertThat(line(VariableCheck.of(Map.of("MISO_GRPC_PORT", "1")).findings())).startsWith("OK");
  }

  @Test
  void port_thatAnotherProgramHas_isAFaultThatNamesTheVariable() throws IOException {
    PortCheck check = new PortCheck(
        new NodeQuestion(Clock.systemUTC(), Duration.ofMillis(300)), Duration.ofMillis(300));
    try (ServerSocket taken = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      List<Finding> findings = check.of("127.0.0.1", port, port, false);
      assertThat(findings).extracting(Finding::isFault).containsExactly(true, true);
      assertThat(findings.get(0).line()).contains("port " + port + " (MISO_GRPC_PORT) is in use");
      assertThat(findings.get(1).line()).contains("MISO_MANAGEMENT_PORT");
    }
    assertThat(check.of("127.0.0.1", 0, 0, false)).noneMatch(Finding::isFault);
  }

  @Test
  void fixedDirectPort_thatIsInUse_isAFaultUnlessTheNodeRuns() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      assertThat(line(PortCheck.ofDirectPort("127.0.0.1", port, false)))
          .startsWith("FAULT")
          .contains("port " + port + " (MISO_DIRECT_PORT) is in use by another program");
      assertThat(line(PortCheck.ofDirectPort("127.0.0.1", port, true))).startsWith("OK");
    }
    assertThat(PortCheck.ofDirectPort("127.0.0.1", 0, false)).isEmpty();
  }

  @Test
  void port_thatANodeHas_isFine() throws IOException {
    HttpServer management =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    management.createContext("/alive", exchange -> {
      exchange.sendResponseHeaders(200, -1);
      exchange.close();
    });
    management.start();
    try (StandIn node = StandIn.with(StatusResponse.getDefaultInstance(), Instant.EPOCH)) {
      List<Finding> findings = new PortCheck(new NodeQuestion(Clock.systemUTC(), LIMIT), LIMIT)
          .of("127.0.0.1", node.address().port(), management.getAddress().getPort(), false);
      assertThat(findings)
          .allSatisfy(each ->
              assertThat(each.line()).startsWith("OK").endsWith("is in use by a running node"));
    } finally {
      management.stop(0);
    }
  }

  @Test
  void examinedNode_isNotAskedAgainWithoutAToken() throws IOException {
    try (StandIn node = StandIn.with(StatusResponse.getDefaultInstance(), Instant.EPOCH)) {
      Map<String, String> variables = Map.of(
          "MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config",
          "MISO_GRPC_PORT", "" + node.address().port(),
          "MISO_MANAGEMENT_PORT", "0");
      assertThat(new Examination(node.address(), variables).findings())
          .anyMatch(each -> each.line().endsWith("(MISO_GRPC_PORT) is in use by a running node"));
      assertThat(node.statusRequests()).isEqualTo(1);
    }
  }

  @Test
  void defaultAddress_isWhereANodeWithTheseVariablesListens() {
    assertThat(DoctorCommand.ofOwnNode(
            Map.of("MISO_GRPC_HOST", "127.0.0.9", "MISO_GRPC_PORT", "5003")))
        .contains(new Address("127.0.0.9", 5003));
    assertThat(
            DoctorCommand.ofOwnNode(Map.of("MISO_GRPC_HOST", "0.0.0.0", "MISO_GRPC_PORT", "5003")))
        .contains(new Address("127.0.0.1", 5003));
    assertThat(DoctorCommand.ofOwnNode(Map.of("MISO_GRPC_PORT", "0"))).isEmpty();
  }

  @Test
  void hostToBind_ofAnotherMachine_isAFault() {
    PortCheck check = new PortCheck(new NodeQuestion(Clock.systemUTC(), LIMIT), LIMIT);
    assertThat(line(check.of("192.0.2.77", 1, 1, false)))
        .startsWith("FAULT")
        .contains("MISO_GRPC_HOST '192.0.2.77' is not an address of this machine");
  }

  @Test
  void mdns_needsMulticastAndItsPort() throws IOException {
    MdnsCheck check = new MdnsCheck(network("eth0", true, "192.0.2.1", 24));
    assertThat(new MdnsCheck(network("wg0", false, "192.0.2.1", 24)).of(0).line())
        .startsWith("WARNING")
        .contains("no active network interface supports multicast", "MISO_SEEDS");
    try (DatagramSocket alone = new DatagramSocket(null)) {
      alone.setReuseAddress(false);
      alone.bind(new InetSocketAddress(0));
      assertThat(check.of(alone.getLocalPort()).line())
          .startsWith("WARNING")
          .contains("uses UDP port " + alone.getLocalPort() + " exclusively");
    }
    assertThat(check.of(0).level()).isEqualTo(Finding.Level.OK);
  }

  @Test
  void address_thatOthersCannotUse_isSaid() throws UnknownHostException {
    AddressCheck check = new AddressCheck(network("docker0", true, "172.17.0.1", 16));
    assertThat(check.of(new Address("127.0.0.1", 1), false).line())
        .startsWith("WARNING")
        .contains("which only this machine can reach", "MISO_GRPC_HOST");
    assertThat(check.of(new Address("127.0.0.1", 1), true).isFault()).isTrue();
    assertThat(check.of(new Address("172.17.3.4", 1), true).line())
        .startsWith("WARNING")
        .contains("only containers on this machine can reach", "MISO_NODE_IP");
    assertThat(check.of(new Address("a".repeat(64), 1), true).line())
        .startsWith("FAULT")
        .contains("does not resolve");
    assertThat(check.of(new Address("172.18.3.4", 1), true).line()).startsWith("OK");
    assertThat(check.of(new Address("0.0.0.0", 1), true).line()).startsWith("OK");
  }

  @Test
  void addressOfThisContainer_isSaid_butNotOfAPod() throws UnknownHostException {
    List<LocalNetwork.Interface> interfaces =
        network("eth0", true, "10.1.2.3", 24).interfaces();
    Address own = new Address("10.1.2.3", 1);
    assertThat(
            new AddressCheck(new LocalNetwork(interfaces, true)).of(own, true).line())
        .startsWith("WARNING");
    assertThat(
            new AddressCheck(new LocalNetwork(interfaces, false)).of(own, true).line())
        .startsWith("OK");
  }

  @Test
  void proxy_isAWarning_unlessTheNodeIsLeftOut_andItsPasswordIsNotShown() {
    Map<String, String> proxy = Map.of("https_proxy", "http://user:secret@proxy:3128");
    assertThat(ProxyCheck.of("edge-7", proxy).line())
        .startsWith("WARNING")
        .contains("https_proxy is set", "add edge-7 to no_proxy")
        .doesNotContain("secret");
    for (String exception : List.of("edge-7", "a, .shop.example ,b", "*")) {
      Map<String, String> both = Map.of("http_proxy", "http://proxy", "no_proxy", exception);
      String host = exception.startsWith("a") ? "edge-7.shop.example" : "edge-7";
      assertThat(ProxyCheck.of(host, both).line()).as(exception).startsWith("OK");
    }
    assertThat(ProxyCheck.of("edge-7", Map.of()).line()).startsWith("OK");
  }

  @Test
  void dataDirectory_ofAnotherUser_orNone_isAFault() throws IOException {
    String owner = Files.getOwner(directory).getName();
    assertThat(line(new DiskCheck("ann", 0, 0).ofDirectory(directory)))
        .startsWith("FAULT")
        .contains("belongs to '" + owner + "', not to 'ann'", "chown");
    Path file = Files.createFile(directory.resolve("file"));
    assertThat(line(new DiskCheck(owner, 0, 0).ofDirectory(file.resolve("data"))))
        .startsWith("FAULT")
        .contains(file + " is not a directory");
    assertThat(line(new DiskCheck(owner, 0, 0).ofDirectory(directory.resolve("new/data"))))
        .startsWith("OK");
  }

  @Test
  void littleSpace_isAWarning_andNoneAFault() {
    StorageStatus storage = StorageStatus.newBuilder()
        .setMode("async")
        .setDirectory(directory.toString())
        .build();
    assertThat(line(new DiskCheck("", Long.MAX_VALUE, 0).ofNode(storage, true)))
        .startsWith("WARNING")
        .contains("MB of free space: free disk space");
    assertThat(line(new DiskCheck("", Long.MAX_VALUE, Long.MAX_VALUE).ofNode(storage, true)))
        .startsWith("FAULT");
    assertThat(line(new DiskCheck("", 0, 0).ofNode(storage, true))).startsWith("OK");
    assertThat(line(new DiskCheck("", Long.MAX_VALUE, 0).ofNode(storage, false)))
        .startsWith("OK");
  }

  @Test
  void fewFiles_areAWarning() {
    assertThat(LimitCheck.ofOpenFiles(1024).line())
        .startsWith("WARNING")
        .contains("can open only 1024 files", "ulimit -n");
    assertThat(LimitCheck.ofOpenFiles(4096).line()).startsWith("OK");
    assertThat(LimitCheck.openFiles()).isPositive();
  }
}

package io.miso.app.doctor;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.DiscoveryMethod;
import io.miso.node.settings.NodeSettings.Security;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Runs all checks: of the node, of its peers, seeds and uplinks, and of this machine. It contacts
 * no other host and changes nothing.
 */
final class Examination {
  /** The timeout for a response, generous enough for a busy machine. */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** The maximum number of peers whose clocks are checked. A node may have hundreds. */
  private static final int MOST_ASKED = 50;

  private static final int AT_ONCE = 10;

  private final Address address;
  private final Map<String, String> variables;
  private final NodeQuestion question = new NodeQuestion(Clock.systemUTC(), LIMIT);
  private final List<Finding> findings = new ArrayList<>();

  Examination(Address address, Map<String, String> variables) {
    this.address = address;
    this.variables = variables;
  }

  List<Finding> findings() throws IOException {
    VariableCheck check = VariableCheck.of(variables);
    LocalNetwork network = LocalNetwork.ofMachine(variables);
    NodeQuestion.Answer answer = question.ask(address);
    findings.add(AnswerCheck.ofNode(address, answer));
    findings.addAll(check.findings());
    SecurityFilesCheck files = check
        .settings()
        .map(settings -> SecurityFilesCheck.of(settings.security(), Clock.systemUTC()))
        .orElse(SecurityFilesCheck.NONE);
    findings.addAll(files.findings());
    Optional<StatusResponse> status = answer instanceof NodeQuestion.Answer.Told told
        ? Optional.of(told.status())
        : Optional.empty();
    Set<Address> seeds = new LinkedHashSet<>();
    check
        .settings()
        .ifPresent(settings -> settings
            .discovery()
            .seeds()
            .forEach(seed -> seeds.add(new Address(seed.host(), seed.port()))));
    status.ifPresent(told -> ofNode(told, network, check.settings(), seeds));
    others(
        status, seeds, answer, check.settings(), overTls(status, check.settings(), files, network));
    check
        .settings()
        .ifPresent(settings -> ofMachine(
            settings, network, status.isPresent() || answer instanceof NodeQuestion.Answer.Denied));
    findings.add(ProxyCheck.of(address.host(), variables));
    return List.copyOf(findings);
  }

  private void ofNode(
      StatusResponse status,
      LocalNetwork network,
      Optional<NodeSettings> settings,
      Set<Address> seeds) {
    Set<Address> named = new LinkedHashSet<>(seeds);
    named.addAll(peers(status));
    boolean hasOthers = named.stream().anyMatch(each -> !isLoopback(each));
    AddressCheck addresses = new AddressCheck(network, status.getSite().getUplinksCount() > 0);
    if (hasCertificates(status)) {
      // The status has the address for functions; the peer address is known only from the settings.
      settings
          .filter(each -> each.security().isOn())
          .ifPresent(each -> findings.add(addresses.ofPeerPort(each, hasOthers)));
    } else {
      address(status.getNode().getAddress())
          .ifPresent(told -> findings.add(addresses.of(told, hasOthers)));
    }
    findings.addAll(PeerCheck.of(status));
    findings.addAll(PrimaryCheck.of(status));
    findings.addAll(FailoverCheck.of(status));
    findings.addAll(SetAsideCheck.of(status.getSetAside()));
    if (status.hasSite()) {
      findings.addAll(SiteCheck.of(status.getSite()));
    }
    findings.addAll(SecurityCheck.of(status, Clock.systemUTC().instant()));
    findings.addAll(DiskCheck.ofProcess().ofNode(status.getStorage(), isHere(network)));
    findings.addAll(LimitCheck.ofNode(
        status, settings.map(each -> each.limits().heapPercent()).orElse(100)));
  }

  private static List<Address> peers(StatusResponse status) {
    return status.getPeersList().stream()
        .flatMap(peer -> address(peer.getNode().getAddress()).stream())
        .toList();
  }

  /** Returns empty for an invalid address, which a peer may have advertised. */
  private static Optional<Address> address(String text) {
    try {
      return Optional.of(Address.parse(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static boolean hasCertificates(StatusResponse status) {
    return status.getSecurity().getCertificateEndsMs() > 0;
  }

  /** Returns how to contact other nodes if the examined node has a certificate. */
  private Optional<PeerQuestion> overTls(
      Optional<StatusResponse> status,
      Optional<NodeSettings> settings,
      SecurityFilesCheck files,
      LocalNetwork network) {
    Security security = settings.map(NodeSettings::security).orElseGet(Security::defaults);
    if (!status.map(Examination::hasCertificates).orElse(security.isOn())) {
      return Optional.empty();
    }
    return Optional.of(new PeerQuestion(
        question,
        files.tls(),
        security.port(),
        other -> network.isBoundBy(security.host(), other.host()),
        status
            .map(told -> told.getSecurity().getOpenToPeers())
            .orElse(security.isOpenTo(Security.OpenTo.PEERS))));
  }

  /** Checks the seeds and uplinks, and the clocks of all nodes that respond. */
  private void others(
      Optional<StatusResponse> status,
      Set<Address> seeds,
      NodeQuestion.Answer node,
      Optional<NodeSettings> settings,
      Optional<PeerQuestion> tls) {
    Set<Address> asked = new LinkedHashSet<>(seeds);
    status.ifPresent(told -> told.getPeersList().stream()
        .filter(peer -> peer.getReachability() == PeerStatus.Reachability.REACHABLE)
        .limit(MOST_ASKED)
        .forEach(peer -> address(peer.getNode().getAddress()).ifPresent(asked::add)));
    Map<Address, NodeQuestion.Answer> answers =
        ask(asked, tls.isPresent() ? tls.get()::ask : question::askWithoutToken);
    String cluster = status
        .map(StatusResponse::getCluster)
        .or(() -> settings.map(NodeSettings::clusterName))
        .orElse("");
    Map<Address, NodeQuestion.Answer> ofSeeds = new LinkedHashMap<>(answers);
    ofSeeds.keySet().retainAll(seeds);
    findings.addAll(AnswerCheck.ofSeeds(cluster, ofSeeds));
    String site = status
        .map(told -> told.getSite().getName())
        .or(() -> settings.map(each -> each.site().name()))
        .orElse("");
    Map<Address, NodeQuestion.Answer> ofUplinks = ask(
        uplinks(status, settings),
        tls.isPresent() ? tls.get()::askUplink : question::askWithoutToken);
    findings.addAll(new UplinkCheck(cluster, site).of(ofUplinks));
    answers.putAll(ofUplinks);
    answers.put(address, node);
    ClockCheck clocks = new ClockCheck(
        settings.map(each -> each.limits().clockSkew()).orElse(Duration.ofMinutes(1)));
    answers.forEach((each, answer) ->
        answer.ahead().ifPresent(ahead -> findings.add(clocks.of(each.toString(), ahead))));
    if (answers.containsValue(new NodeQuestion.Answer.Listening())) {
      findings.add(ClockCheck.unchecked());
    }
  }

  /** Returns the addresses that the node dials, or those of the settings if the node does not respond. */
  private static Set<Address> uplinks(
      Optional<StatusResponse> status, Optional<NodeSettings> settings) {
    Set<Address> uplinks = new LinkedHashSet<>();
    if (status.isPresent()) {
      status
          .get()
          .getSite()
          .getUplinksList()
          .forEach(each -> address(each).ifPresent(uplinks::add));
    } else if (settings.isPresent()) {
      settings
          .get()
          .site()
          .uplinks()
          .forEach(each -> uplinks.add(new Address(each.host(), each.port())));
    }
    return uplinks;
  }

  private Map<Address, NodeQuestion.Answer> ask(
      Collection<Address> addresses, Function<Address, NodeQuestion.Answer> toOthers) {
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    try {
      Map<Address, CompletableFuture<NodeQuestion.Answer>> asked = new LinkedHashMap<>();
      for (Address each : addresses) {
        asked.put(each, CompletableFuture.supplyAsync(() -> toOthers.apply(each), threads));
      }
      Map<Address, NodeQuestion.Answer> answers = new LinkedHashMap<>();
      asked.forEach((each, answer) -> answers.put(each, answer.join()));
      return answers;
    } finally {
      threads.shutdownNow();
    }
  }

  private void ofMachine(NodeSettings settings, LocalNetwork network, boolean isNodeThere) {
    if (settings.discovery().methods().contains(DiscoveryMethod.MDNS)) {
      findings.add(new MdnsCheck(network).of(MdnsCheck.PORT));
    }
    boolean hasResponded = isNodeThere
        && address.port() == settings.grpcPort()
        && network.isBoundBy(settings.grpcHost(), address.host());
    findings.addAll(new PortCheck(question, LIMIT)
        .of(settings.grpcHost(), settings.grpcPort(), settings.managementPort(), hasResponded));
    findings.addAll(PortCheck.ofDirectPort(
        settings.grpcHost(), settings.direct().port().orElse(0), isNodeThere));
    findings.addAll(new RedisCheck(settings, isNodeThere, LIMIT).findings());
    if (settings.security().isOn()) {
      findings.add(PortCheck.ofPeerPort(
          settings.security().host(), settings.security().port(), isNodeThere));
    }
    if (!isNodeThere && settings.storage().mode() != NodeSettings.Storage.Mode.NONE) {
      findings.addAll(DiskCheck.ofProcess().ofDirectory(settings.storage().directory()));
    }
    findings.add(LimitCheck.ofOpenFiles(LimitCheck.openFiles()));
  }

  private boolean isHere(LocalNetwork network) {
    try {
      return network.isOwn(InetAddress.getByName(address.host()));
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static boolean isLoopback(Address address) {
    try {
      return InetAddress.getByName(address.host()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}

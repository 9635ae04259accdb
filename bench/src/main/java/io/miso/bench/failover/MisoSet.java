package io.miso.bench.failover;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Ports;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Three daemons whose Redis function has a primary. */
final class MisoSet implements ServerSet {
  static final Map<String, String> FAILOVER =
      Map.of("MISO_VOTERS", "a,b,c", "MISO_FAILOVER", "redis");
  static final Map<String, String> MANUAL =
      Map.of("MISO_PRIMARY", "redis=a", "MISO_STORAGE_MODE", "sync");

  private static final List<String> NAMES = List.of("a", "b", "c");

  private final List<Server> servers = new ArrayList<>();
  private final List<URI> consoles = new ArrayList<>();

  MisoSet(Map<String, String> settings) throws Exception {
    List<Integer> peerPorts = List.of(Ports.free(), Ports.free(), Ports.free());
    List<String> seeds =
        peerPorts.stream().map(port -> Server.HOST + ":" + port).toList();
    for (String name : NAMES) {
      int redis = Ports.free();
      int grpc = peerPorts.get(servers.size());
      int management = Ports.free();

      Map<String, String> variables = new HashMap<>(settings);
      variables.put("MISO_NODE_NAME", name);
      // A returning daemon would warm up on the cores of the serving ones.
      variables.put("MISO_WARM_UP", "off");
      variables.put("MISO_SEEDS", String.join(",", seeds));
      variables.put("MISO_REDIS_PORT", Integer.toString(redis));
      variables.put("MISO_GRPC_PORT", Integer.toString(grpc));
      variables.put("MISO_MANAGEMENT_PORT", Integer.toString(management));
      servers.add(new Server(
          redis, data -> Daemon.start(new ProcessBuilder(Daemon.command()), data, variables)));

      consoles.add(URI.create("http://" + Server.HOST + ":" + management + "/console/data/node"));
    }
  }

  @Override
  public Optional<Server> settledPrimary() throws IOException {
    Set<Optional<String>> views = new HashSet<>();
    for (URI console : consoles) {
      JsonObject node = read(console);
      views.add(node.getAsJsonArray("primaries").asList().stream()
          .map(JsonElement::getAsJsonObject)
          .filter(roles -> isSettled(roles) && hasAllVoters(node))
          .map(roles -> roles.get("primary").getAsString())
          .findFirst());
    }
    return views.size() == 1 ? views.iterator().next().map(this::named) : Optional.empty();
  }

  List<Server> servers() {
    return List.copyOf(servers);
  }

  /** Returns the function's roles as one server reports them. */
  JsonObject roles(Server asked) throws IOException {
    return read(consoles.get(servers.indexOf(asked)))
        .getAsJsonArray("primaries")
        .get(0)
        .getAsJsonObject();
  }

  Server named(String name) {
    return servers.get(NAMES.indexOf(name));
  }

  private static JsonObject read(URI console) throws IOException {
    try (Reader page =
        new InputStreamReader(console.toURL().openStream(), StandardCharsets.UTF_8)) {
      return JsonParser.parseReader(page).getAsJsonObject();
    }
  }

  private static boolean hasAllVoters(JsonObject node) {
    return !node.has("voters")
        || node.getAsJsonObject("voters").getAsJsonArray("nodes").asList().stream()
            .allMatch(
                voter -> voter.getAsJsonObject().get("state").getAsString().equals("voting"));
  }

  private static boolean isSettled(JsonObject roles) {
    boolean hasCopies = !roles.get("standby").getAsString().isEmpty()
        && !roles.getAsJsonArray("candidates").isEmpty();
    return roles.get("fault").getAsString().isEmpty()
        && (hasCopies || !roles.get("automatic").getAsBoolean());
  }

  @Override
  public int clientPort(int client, Server failing) {
    return servers.stream()
        .filter(server -> server != failing)
        .toList()
        .get(client % 2)
        .port();
  }

  @Override
  public void replace(Server failed) throws Exception {
    failed.replace();
  }

  @Override
  public void close() {
    servers.forEach(Server::close);
  }
}

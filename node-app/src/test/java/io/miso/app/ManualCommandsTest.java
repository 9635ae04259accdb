package io.miso.app;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.redisimport.RedisNode;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeEnvironment;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Runs the {@code bash} blocks of the tutorial, and then those of the README and the other pages on the tutorial's
 * nodes. Nodes and commands run in this process, and free ports stand in for the documented ones. A
 * comment after a command is its expected output, with commas between the lines. The tutorial's {@code sh}
 * blocks need Maven, so {@code .ci/tutorial} runs them.
 */
@Isolated
@Timeout(120)
final class ManualCommandsTest {
  private static final Path MANUAL = Path.of("..", "docs");
  private static final String DEFAULT_ADDRESS = "127.0.0.1:5001";
  private static final String DEFAULT_HTTP_ADDRESS = "localhost:5001";

  /** A block of commands, or a step of the tutorial that stops the oldest node. */
  private static final Pattern STEP =
      Pattern.compile("```bash\n(.*?)```|Stop the (?:first|second) node", Pattern.DOTALL);

  /** A line with its optional comment, and the here-document that may follow it. */
  private static final Pattern COMMAND = Pattern.compile(
      "^(?<command>\\S.*?)(?<here> <<EOF)?(?: +# (?<output>.*))?\n"
          + "(?:(?<input>(?:[A-Z]+(?: .*)?\n)+?)EOF\n)?",
      Pattern.MULTILINE);

  private static final Pattern WORD = Pattern.compile("\\S+");

  /** A running node, with the address and the Redis port that the manual gives it. */
  private record Node(String address, String redisPort, RedisNode running) {}

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() throws IOException {
    for (Node node : nodes) {
      node.running().close();
    }
  }

  @Test
  void commandsOfTheManual_printWhatTheirCommentsSay(@TempDir Path data) throws IOException {
    Path tutorial = MANUAL.resolve("getting-started.md");
    assertThat(runPage(tutorial, data)).isGreaterThan(10);
    int commands = runPage(MANUAL.resolveSibling("README.md"), data);
    try (Stream<Path> files = Files.walk(MANUAL)) {
      for (Path page : files.sorted().toList()) {
        if (page.toString().endsWith(".md") && !page.equals(tutorial)) {
          commands += runPage(page, data);
        }
      }
    }
    assertThat(commands).isGreaterThan(10);
  }

  /** Runs the steps of a page, and returns the number of its commands. */
  private int runPage(Path page, Path data) throws IOException {
    int commands = 0;
    for (MatchResult step : STEP.matcher(Files.readString(page)).results().toList()) {
      if (step.group(1) == null) {
        nodes.remove(0).running().close();
        continue;
      }
      Matcher line = COMMAND.matcher(step.group(1));
      while (line.find()) {
        String description = page.getFileName() + ": " + line.group();
        String input = line.group("input") == null ? "" : line.group("input");
        assertThat(input.isEmpty()).as(description).isEqualTo(line.group("here") == null);
        String output = run(split(line.group("command")), input, data);
        if (line.group("output") != null) {
          assertThat(output.replaceAll("\\d{13}-\\d+", "ID"))
              .as(description)
              .isEqualTo(line.group("output"));
        }
        commands++;
      }
    }
    return commands;
  }

  private String run(List<String> words, String input, Path data) {
    if (words.get(0).equals("redis-cli")) {
      return redisCli(words, input);
    }
    if (words.get(0).equals("curl")) {
      return curl(words);
    }
    int program = words.indexOf("./miso");
    assertThat(program).as("position of ./miso in %s", words).isNotNegative();
    List<String> arguments = words.subList(program + 1, words.size());
    if (arguments.equals(List.of("node"))) {
      startNode(words.subList(0, program), data);
      return "";
    }
    assertThat(program).as("number of variables in %s", words).isZero();
    return miso(arguments);
  }

  /** Starts a node, and waits until it and the other nodes are connected. */
  private void startNode(List<String> assignments, Path data) {
    Map<String, String> variables = new HashMap<>();
    for (String assignment : assignments) {
      int separator = assignment.indexOf('=');
      variables.put(assignment.substring(0, separator), assignment.substring(separator + 1));
    }
    assertThat(NodeEnvironment.of(variables).unknown()).isEmpty();
    if (variables.containsKey("MISO_SEEDS")) {
      assertThat(nodes).map(Node::address).contains(variables.get("MISO_SEEDS"));
    }
    String name = variables.getOrDefault("MISO_NODE_NAME", "first");
    // A restarted node has another port here, so it must dial its peers.
    List<String> seeds =
        nodes.stream().map(node -> LocalNodes.address(node.running().node())).toList();
    RedisNode running = new RedisNode(Map.of(
        "miso.node-name",
        name,
        "miso.storage.directory",
        data.resolve(name).toString(),
        "miso.discovery.seeds",
        seeds));
    nodes.add(new Node(
        "127.0.0.1:" + variables.getOrDefault("MISO_GRPC_PORT", "5001"),
        variables.getOrDefault("MISO_REDIS_PORT", "off"),
        running));
    long peers = nodes.size() - 1L;
    for (Node node : nodes) {
      assertThat(node.running().client("redis").call("WAIT", peers, 0)).isEqualTo(peers);
    }
  }

  private String miso(List<String> arguments) {
    List<String> others = new ArrayList<>(arguments);
    int option = others.indexOf("--node");
    String address = option < 0 ? DEFAULT_ADDRESS : others.get(option + 1);
    if (option >= 0) {
      others.subList(option, option + 2).clear();
    }
    CommandResult result = CommandResult.of(nodeAt(address), others.toArray(String[]::new));
    assertThat(result.status()).as("%s: %s", arguments, result.output()).isZero();
    return result.output().lines().collect(joining(", "));
  }

  private MisoNode nodeAt(String address) {
    return nodes.stream()
        .filter(each -> each.address().equals(address))
        .findFirst()
        .orElseThrow()
        .running()
        .node();
  }

  /** Sends the request of a curl command, which may have the options {@code -X} and {@code -d}. */
  private String curl(List<String> words) {
    String url = words.stream()
        .filter(word -> word.startsWith(DEFAULT_HTTP_ADDRESS))
        .findFirst()
        .orElseThrow();
    String body = words.contains("-d") ? words.get(words.indexOf("-d") + 1) : "";
    String defaultMethod = body.isEmpty() ? "GET" : "POST";
    String method = words.contains("-X") ? words.get(words.indexOf("-X") + 1) : defaultMethod;
    URI uri = URI.create("http://" + LocalNodes.address(nodeAt(DEFAULT_ADDRESS))
        + url.substring(DEFAULT_HTTP_ADDRESS.length()));
    HttpRequest request = HttpRequest.newBuilder(uri)
        .version(HttpClient.Version.HTTP_1_1)
        .method(method, HttpRequest.BodyPublishers.ofString(body))
        .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .join()
        .body()
        .strip();
  }

  /** Sends the command in the arguments, or those in the input, on a new connection. */
  private String redisCli(List<String> words, String input) {
    assertThat(words.get(1)).isEqualTo("-p");
    Node node = nodes.stream()
        .filter(each -> each.redisPort().equals(words.get(2)))
        .findFirst()
        .orElseThrow();
    RedisNode.Client client = node.running().client("redis");
    List<List<String>> commands = input.isEmpty()
        ? List.of(words.subList(3, words.size()))
        : input.lines().map(ManualCommandsTest::split).toList();
    List<Object> replies = new ArrayList<>();
    for (List<String> command : commands) {
      replies.add(client.call(command.toArray()));
    }
    return flattened(replies);
  }

  private static String flattened(Object reply) {
    return reply instanceof List<?> items
        ? items.stream().map(ManualCommandsTest::flattened).collect(joining(", "))
        : reply.toString();
  }

  /** Splits a line at spaces, and removes the shell's quotes. */
  private static List<String> split(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> word.group().replace("'", ""))
        .toList();
  }
}

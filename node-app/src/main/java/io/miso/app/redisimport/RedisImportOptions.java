package io.miso.app.redisimport;

import io.miso.app.connection.Proof;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.RedisUrl;
import io.miso.app.redisclient.Replies.UnexpectedReplyException;
import io.miso.app.redisclient.TlsFiles;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code miso import --from}, and the connections that they describe. */
public final class RedisImportOptions {
  private static final String PASSWORD = "REDISCLI_AUTH";
  private static final String SENTINEL_PASSWORD = "REDIS_SENTINEL_AUTH";
  private static final String LOGIN_ADVICE =
      "Check the user and password in --from, or " + PASSWORD;
  private static final String PORT = "MISO_REDIS_PORT";

  @Option(
      names = "--from",
      paramLabel = "URL",
      description =
          "Copy from a Redis or Valkey server, Sentinel or cluster instead of a file: redis://[user:password@]host[:port][/database], or rediss:// for TLS. Without a database, all are copied. The password can also be in REDISCLI_AUTH.")
  private @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "URL",
      description =
          "With --from: the node's Redis port, as HOST:PORT or a URL. Default: 127.0.0.1 with MISO_REDIS_PORT, or 6379.")
  private @Nullable String to;

  @Option(
      names = "--function",
      paramLabel = "NAME",
      description =
          "With --from or an RDB file: the function that receives the data. Default: the node's MISO_REDIS_FUNCTION.")
  private String function = "";

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "A PEM file with further certificate authorities for rediss://.")
  private List<Path> authorities = List.of();

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "With --from rediss://: a PEM file with the client certificate for the source.")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "A PEM file with the private key of --cert. Default: the file of --cert.")
  private @Nullable Path key;

  @Option(
      names = "--sentinel-master",
      paramLabel = "NAME",
      description =
          "If --from is a Sentinel that monitors several primaries: the one to copy. A Sentinel's own password can be in REDIS_SENTINEL_AUTH.")
  private @Nullable String sentinelMaster;

  /**
   * Returns true if {@code --from} was given.
   *
   * @throws Misuse if it was not, but an option that requires it was
   */
  public boolean isChosen() {
    if (from == null && !(to == null && certificate == null && sentinelMaster == null)) {
      throw new Misuse(
          "--to, --cert and --sentinel-master require --from; with a file, name the node with --node or --redis");
    }
    if (key != null && certificate == null) {
      throw new Misuse("--key requires --cert");
    }
    return from != null;
  }

  /** Returns the value of {@code --function}; empty if it was not given. */
  public String function() {
    return function;
  }

  /** Returns the files of {@code --cacert}. */
  public List<Path> authorities() {
    return authorities;
  }

  /** Runs the import, and returns its result. */
  public RedisImport.Result run(Map<String, String> variables, ProgressLine progress) {
    RedisUrl sourceUrl = RedisUrl.parse("--from", Objects.requireNonNull(from))
        .withDefaults("", variables.getOrDefault(PASSWORD, ""));
    RedisUrl nodeUrl = target(to, variables);
    if (nodeUrl.database().isPresent() && sourceUrl.database().isEmpty()) {
      throw new Misuse("--to can name a database only if --from names one");
    }
    if (certificate != null && !sourceUrl.isTls()) {
      throw new Misuse("--cert requires that --from starts with rediss://");
    }
    try (RedisConnection source = openSource(sourceUrl, "Check --from");
        RedisConnection node = RedisConnection.open(
            nodeUrl.withDefaults(function, Proof.token(nodeUrl.address(), variables)),
            TlsFiles.trusting(authorities),
            "The node's Redis port is off unless the node was started with " + PORT
                + ". Turn it on, or name it with --to")) {
      if (source.remoteAddress().equals(node.remoteAddress())) {
        throw new UserFailure("the source and the target are the same server, " + node.url()
            + ". Start the node with another MISO_REDIS_PORT, and name that port with --to");
      }
      logIn(source, variables.getOrDefault(SENTINEL_PASSWORD, ""));
      node.logIn("Check --function, and set MISO_TOKEN_FILE to a token that may write to it");
      RedisImport copy = new RedisImport(node, progress);
      copyAll(source, copy);
      return copy.result();
    } catch (UnexpectedReplyException e) {
      throw new UserFailure("cannot import from " + sourceUrl + ": " + e.reason(), e);
    } catch (IOException | UncheckedIOException e) {
      throw RedisImport.interrupted(e);
    } finally {
      progress.end();
    }
  }

  /** The URL has the login for the data. A Sentinel can have the same one, its own, or none. */
  private static void logIn(RedisConnection source, String sentinelPassword) {
    if (!sentinelPassword.isEmpty()) {
      source.logIn("", sentinelPassword, "Check " + SENTINEL_PASSWORD);
      return;
    }
    try {
      source.logIn(
          LOGIN_ADVICE + ". For a Sentinel with its own password, set " + SENTINEL_PASSWORD);
    } catch (UserFailure refused) {
      if (refused.getCause() instanceof UncheckedIOException
          || !source.hello("mode").equals("sentinel")) {
        throw refused;
      }
    }
  }

  private void copyAll(RedisConnection source, RedisImport copy) throws IOException {
    Topology topology = Topology.of(source);
    String mode = topology.mode();
    if (mode.equals("sentinel")) {
      copyPrimary(source.url().at(topology.monitoredPrimary(sentinelMaster)), copy);
    } else if (sentinelMaster != null) {
      throw new UserFailure(
          source.url() + " is not a Sentinel. Check --from, or omit --sentinel-master");
    } else if (mode.equals("cluster")) {
      for (Address shard : topology.shards(copy::problem)) {
        try {
          copyPrimary(source.url().at(shard), copy);
        } catch (UserFailure e) {
          copy.problem("the shard " + shard + " was not imported: " + e.getMessage());
        }
      }
    } else {
      copy.copy(topology);
    }
  }

  private void copyPrimary(RedisUrl url, RedisImport copy) throws IOException {
    try (RedisConnection primary = openSource(
        url,
        "The source names this primary; if it has another address from here, put that in --from")) {
      primary.logIn(LOGIN_ADVICE);
      copy.copy(Topology.of(primary));
    }
  }

  /** Returns the node's Redis port. */
  static RedisUrl target(@Nullable String option, Map<String, String> variables) {
    if (option != null) {
      return RedisUrl.parse("--to", option.contains("://") ? option : "redis://" + option);
    }
    String port = Variables.text(variables, PORT);
    try {
      Address address =
          new Address("127.0.0.1", port.isEmpty() ? RedisUrl.DEFAULT_PORT : Address.port(port));
      return RedisUrl.of(address);
    } catch (IllegalArgumentException e) {
      throw new UserFailure(
          PORT + " is '" + port + "', which is not a port. Name the node's Redis port with --to",
          e);
    }
  }

  private RedisConnection openSource(RedisUrl url, String advice) {
    return RedisConnection.open(url, new TlsFiles(authorities, certificate, key), advice);
  }
}

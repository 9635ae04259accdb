package io.miso.app.redisimport;

import io.miso.app.connection.Proof;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.RedisUrl;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code miso import --from}, and the two connections that they describe. */
public final class RedisImportOptions {
  private static final String PASSWORD = "REDISCLI_AUTH";
  private static final String PORT = "MISO_REDIS_PORT";

  @Option(
      names = "--from",
      paramLabel = "URL",
      description =
          "Copy from a Redis or Valkey server instead of a file: redis://[user:password@]host[:port][/database], or rediss:// for TLS. Without a database, all are copied. The password can also be in REDISCLI_AUTH.")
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
          "With --from: the function that receives the data. Default: the node's MISO_REDIS_FUNCTION.")
  private String function = "";

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "A PEM file with further certificate authorities for rediss://.")
  private List<Path> authorities = List.of();

  /**
   * Returns true if {@code --from} was given.
   *
   * @throws Misuse if it was not, but an option that requires it was
   */
  public boolean isChosen() {
    if (from == null && !(to == null && function.isEmpty())) {
      throw new Misuse("--to and --function require --from");
    }
    return from != null;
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
    try (RedisConnection source = open(sourceUrl, authorities, "Check --from");
        RedisConnection node = open(
            nodeUrl.withDefaults(function, Proof.token(nodeUrl.address(), variables)),
            authorities,
            "The node's Redis port is off unless the node was started with " + PORT
                + ". Turn it on, or name it with --to")) {
      RedisImport copy = new RedisImport(source, node, progress);
      copy.requireDifferentServers();
      source.logIn("Check the user and password in --from, or " + PASSWORD);
      node.logIn("Check --function, and set MISO_TOKEN_FILE to a token that may write to it");
      return copy.run();
    } catch (IOException | UncheckedIOException e) {
      throw new UserFailure(
          "the import was interrupted: " + e.getMessage()
              + ". Run it again; nothing will be duplicated",
          e);
    } finally {
      progress.end();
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

  static RedisConnection open(RedisUrl url, List<Path> authorities, String advice) {
    try {
      return RedisConnection.open(url, () -> Authorities.trusting(authorities));
    } catch (SSLException e) {
      throw new UserFailure(
          "TLS with " + url + " failed: " + e.getMessage()
              + ". Check the host name, and pass a private certificate authority with --cacert",
          e);
    } catch (IOException e) {
      String reason = e instanceof UnknownHostException ? "unknown host" : e.getMessage();
      throw new UserFailure("cannot connect to " + url + " (" + reason + "). " + advice, e);
    }
  }
}

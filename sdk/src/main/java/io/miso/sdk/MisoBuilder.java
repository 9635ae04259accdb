package io.miso.sdk;

import io.miso.surroundings.Address;
import io.miso.surroundings.HostName;
import io.miso.surroundings.TokenFile;
import io.miso.surroundings.Variables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Configures a connection to a daemon. A setting that you do not set comes from the environment:
 * {@code MISO_HOST_IP} (default {@code 127.0.0.1}), {@code MISO_HOST_PORT} (default 5001),
 * {@code MISO_FUNCTION_NAME} (required), {@code MISO_NODE_NAME} (optional), {@code MISO_REPLICA_ID}
 * (default: the host name) and {@code MISO_TOKEN_FILE} (optional).
 *
 * <p>A blank variable counts as unset. Variables are read as UTF-8 in any locale. A builder is not
 * thread-safe.
 */
public final class MisoBuilder {

  private static final String DEFAULT_HOST = "127.0.0.1";
  private static final int DEFAULT_PORT = 5001;
  private static final int DEFAULT_UNANSWERED = 4_096;
  private static final int DEFAULT_WAITING = 100_000;

  private Map<String, String> environment = System.getenv();
  private @Nullable String host;
  private @Nullable Integer port;
  private @Nullable String function;
  private @Nullable String nodeName;
  private @Nullable String replicaId;
  private @Nullable String tokenFile;
  private Duration connectTimeout = Duration.ofSeconds(5);
  private Duration callTimeout = Duration.ofSeconds(10);
  private @Nullable WhileAway whileAway;
  private boolean resume = true;
  private @Nullable RestoreMode restoreMode;
  private int unanswered = DEFAULT_UNANSWERED;
  private int waiting = DEFAULT_WAITING;

  MisoBuilder() {}

  /** Sets the variables to use instead of the process environment. */
  public MisoBuilder environment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
    return this;
  }

  /** Sets the daemon's host name or IP address. Brackets around an IPv6 address are optional. */
  public MisoBuilder host(String name) {
    host = name;
    return this;
  }

  /**
   * Sets the daemon's port.
   *
   * @param number a port from 1 to 65535
   */
  public MisoBuilder port(int number) {
    port = number;
    return this;
  }

  /** Sets the name of the function that owns the objects. */
  public MisoBuilder function(String name) {
    function = name;
    return this;
  }

  /**
   * Sets which peers the node asks before this client's first operation on a name. The default is {@code MISO_RESTORE_MODE}, or else the
   * node's setting. Nodes of release 0.2 ignore it.
   */
  public MisoBuilder restoreMode(RestoreMode mode) {
    restoreMode = mode;
    return this;
  }

  /** Sets the node's label in registrations. */
  public MisoBuilder nodeName(String name) {
    nodeName = name;
    return this;
  }

  /**
   * Sets the name of this function instance in registrations and diagnostics. Two instances can
   * safely use the same name.
   */
  public MisoBuilder replicaId(String id) {
    replicaId = id;
    return this;
  }

  /**
   * Sets the file with the function's token, for nodes that require authentication. The SDK reads
   * the file at each connection attempt, so you can rotate the token without a restart.
   */
  public MisoBuilder tokenFile(Path file) {
    tokenFile = file.toString();
    return this;
  }

  /**
   * Sets how long {@link #connect} waits for the daemon, and how long a call waits for a
   * connection. The default is 5 s. The first attempt loads classes, so it also gets twice the time
   * that the creation of the client took, up to a minute.
   */
  public MisoBuilder connectTimeout(Duration timeout) {
    connectTimeout = above0("connectTimeout", timeout, timeout.compareTo(Duration.ZERO) > 0);
    return this;
  }

  /**
   * Sets the deadline of each call. The default is 10 s. A {@code sync} call adds its own timeout
   * to it.
   */
  public MisoBuilder callTimeout(Duration timeout) {
    callTimeout = above0("callTimeout", timeout, timeout.compareTo(Duration.ZERO) > 0);
    return this;
  }

  /**
   * Sets how operations are handled while the SDK is disconnected from the daemon. By default they
   * wait for the current connection attempt, at most for the connect timeout. After an attempt has
   * failed, they fail immediately with {@link MisoException.Unavailable} until the SDK reconnects.
   */
  public MisoBuilder whileAway(WhileAway choice) {
    whileAway = choice;
    return this;
  }

  /**
   * Sets whether the session resumes after a reconnect. The default is true: operations in flight
   * are then applied exactly once and complete normally. If false, writes in flight fail with
   * {@link MisoException.Unconfirmed} as soon as the connection breaks.
   */
  public MisoBuilder resume(boolean chosen) {
    resume = chosen;
    return this;
  }

  /**
   * Sets the maximum number of operations in flight, that is, sent and awaiting a response. Further
   * operations are queued. The default is 4,096; a lower limit on the node takes precedence.
   *
   * @param operations a positive number
   */
  public MisoBuilder maxInFlight(int operations) {
    unanswered = above0("maxInFlight", operations, operations > 0);
    return this;
  }

  /** Alias of {@link #maxInFlight}. */
  public MisoBuilder unanswered(int operations) {
    unanswered = above0("unanswered", operations, operations > 0);
    return this;
  }

  /**
   * Sets the maximum number of operations that are queued to be sent. Further operations fail
   * immediately with {@link MisoException.Unavailable}. The default is 100,000. The queue grows if
   * asynchronous calls are made faster than the node completes them.
   *
   * @param operations a positive number
   */
  public MisoBuilder maxQueued(int operations) {
    waiting = above0("maxQueued", operations, operations > 0);
    return this;
  }

  /** Alias of {@link #maxQueued}. */
  public MisoBuilder waiting(int operations) {
    waiting = above0("waiting", operations, operations > 0);
    return this;
  }

  /**
   * Connects to the daemon, retrying until the connect timeout.
   *
   * @throws MisoException.InvalidRequest if a setting is missing or invalid; the message names it
   * @throws MisoException.NotAllowed if the node requires a token, and the token is missing or
   *     rejected
   * @throws MisoException.Unavailable if no node responds within the connect timeout
   */
  public Miso connect() {
    ConnectionSettings settings = settings();
    return connector().connect(settings);
  }

  /**
   * Starts connecting in the background and returns immediately. Until a node responds, calls are
   * handled as {@link #whileAway} specifies.
   *
   * @throws MisoException.InvalidRequest if a setting is missing or invalid; the message names it
   */
  public Miso build() {
    ConnectionSettings settings = settings();
    return connector().open(settings);
  }

  ConnectionSettings settings() {
    WhileAway away = whileAway == null ? WhileAway.attempt(waiting, connectTimeout) : whileAway;
    return new ConnectionSettings(
        chosenHost(),
        chosenPort(),
        Names.require(
            "MISO_FUNCTION_NAME",
            intact("MISO_FUNCTION_NAME", chosen(function, "MISO_FUNCTION_NAME", ""))),
        intact("MISO_NODE_NAME", chosen(nodeName, "MISO_NODE_NAME", "")),
        chosenReplicaId(),
        connectTimeout,
        callTimeout,
        new SessionSettings(away, resume, unanswered, waiting),
        chosenTokenFile(),
        restoreMode == null ? restoreModeOfEnvironment() : restoreMode);
  }

  private RestoreMode restoreModeOfEnvironment() {
    String text = Variables.text(environment, "MISO_RESTORE_MODE");
    return switch (text) {
      case "" -> RestoreMode.NODE_DEFAULT;
      case "near" -> RestoreMode.NEAR;
      case "reads" -> RestoreMode.READS;
      case "never" -> RestoreMode.NEVER;
      case "always" -> RestoreMode.ALWAYS;
      default ->
        throw new MisoException.InvalidRequest(
            "MISO_RESTORE_MODE",
            "MISO_RESTORE_MODE: must be near, reads, never or always, not '" + text + "'");
    };
  }

  private String chosenTokenFile() {
    String file = chosen(tokenFile, TokenFile.VARIABLE, "");
    if (!file.isEmpty()) {
      try {
        TokenFile.read(file);
      } catch (IllegalArgumentException e) {
        throw new MisoException.InvalidRequest(
            TokenFile.VARIABLE, TokenFile.VARIABLE + ": " + e.getMessage(), e);
      }
    }
    return file;
  }

  private String chosen(@Nullable String set, String variable, String otherwise) {
    if (set != null) {
      return set;
    }
    String value = Variables.text(environment, variable);
    return value.isEmpty() ? otherwise : value;
  }

  /** Under a damaged name this function would share the state of others whose names lost their letters as well. */
  private static String intact(String variable, String name) {
    if (Variables.isDamaged(name)) {
      throw new MisoException.InvalidRequest(variable, Variables.damage(variable));
    }
    return Names.requireWellFormed(variable, name);
  }

  private String chosenHost() {
    String text = Names.require("MISO_HOST_IP", chosen(host, "MISO_HOST_IP", DEFAULT_HOST));
    try {
      return Address.host(text);
    } catch (IllegalArgumentException e) {
      throw new MisoException.InvalidRequest("MISO_HOST_IP", "MISO_HOST_IP: " + e.getMessage(), e);
    }
  }

  private int chosenPort() {
    String text = chosen(
        port == null ? null : Integer.toString(port),
        "MISO_HOST_PORT",
        Integer.toString(DEFAULT_PORT));
    try {
      int number = Integer.parseInt(text);
      if (number >= 1 && number <= 65535) {
        return number;
      }
    } catch (NumberFormatException e) {
      throw invalidPort(text, e);
    }
    throw invalidPort(text, null);
  }

  private static MisoException invalidPort(String text, @Nullable Throwable cause) {
    return new MisoException.InvalidRequest(
        "MISO_HOST_PORT", "MISO_HOST_PORT must be from 1 to 65535, not '" + text + "'", cause);
  }

  private String chosenReplicaId() {
    String id = chosen(replicaId, "MISO_REPLICA_ID", chosen(null, "HOSTNAME", ""));
    return intact("MISO_REPLICA_ID", id.isEmpty() ? HostName.own() : id);
  }

  private static <T> T above0(String field, T given, boolean isAbove) {
    if (!isAbove) {
      throw new MisoException.InvalidRequest(field, field + " must be above 0, not " + given);
    }
    return given;
  }

  private static Connector connector() {
    return ServiceLoader.load(Connector.class, Connector.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException(
                "the SDK's META-INF/services/" + Connector.class.getName()
                    + " is missing from the class path; if you build a single jar, merge the service files"));
  }
}

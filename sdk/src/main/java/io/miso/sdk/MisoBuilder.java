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
 * Settings of a connection to a daemon. What is not set comes from the environment: {@code MISO_HOST_IP} (default {@code
 * 127.0.0.1}), {@code MISO_HOST_PORT} (5001), {@code MISO_FUNCTION_NAME} (required), {@code MISO_NODE_NAME} (none), {@code
 * MISO_REPLICA_ID} (the host name), {@code MISO_TOKEN_FILE} (none). A variable that is blank counts as not set, and all are read as UTF-8 whatever the locale. Not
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
  private int unanswered = DEFAULT_UNANSWERED;
  private int waiting = DEFAULT_WAITING;

  MisoBuilder() {}

  /** Variables to use in place of those of the process. */
  public MisoBuilder environment(Map<String, String> variables) {
    environment = Map.copyOf(variables);
    return this;
  }

  /** Name or address of the daemon's host, an IPv6 address with or without brackets. */
  public MisoBuilder host(String name) {
    host = name;
    return this;
  }

  /**
   * Port of the daemon.
   *
   * @param number from 1 to 65535
   */
  public MisoBuilder port(int number) {
    port = number;
    return this;
  }

  /** Name of the function that owns the objects. */
  public MisoBuilder function(String name) {
    function = name;
    return this;
  }

  /** Label of the node, for registrations. */
  public MisoBuilder nodeName(String name) {
    nodeName = name;
    return this;
  }

  /** Name of this instance of the function, for registrations and diagnostics. Two instances may share one without harm. */
  public MisoBuilder replicaId(String id) {
    replicaId = id;
    return this;
  }

  /**
   * The file with the token that proves which function this is, where the node asks for one. It is read at each attempt to connect, so that a new one needs no restart.
   */
  public MisoBuilder tokenFile(Path file) {
    tokenFile = file.toString();
    return this;
  }

  /** How long {@link #connect} waits, and a call that finds no connection; default 5 s. */
  public MisoBuilder connectTimeout(Duration timeout) {
    connectTimeout = above0("connectTimeout", timeout, timeout.compareTo(Duration.ZERO) > 0);
    return this;
  }

  /** How long a call may take; default 10 s. A {@code sync} may take its own timeout on top. */
  public MisoBuilder callTimeout(Duration timeout) {
    callTimeout = above0("callTimeout", timeout, timeout.compareTo(Duration.ZERO) > 0);
    return this;
  }

  /**
   * What becomes of operations while the daemon is away. If not set, they wait for an attempt to connect that is under way, at most for
   * the connect timeout, and end {@link MisoException.Unavailable} at once after one has failed, until the daemon is back.
   */
  public MisoBuilder whileAway(WhileAway choice) {
    whileAway = choice;
    return this;
  }

  /**
   * Whether the session goes on when the connection comes back, which is so if not set: what was sent and not answered is then answered
   * after all, and applied once. Otherwise it is {@link MisoException.Unconfirmed} as soon as the connection breaks.
   */
  public MisoBuilder resume(boolean chosen) {
    resume = chosen;
    return this;
  }

  /**
   * How many operations may be sent and not answered; default 4,096, and never more than the node allows. Others wait for their turn.
   *
   * @param operations above 0
   */
  public MisoBuilder unanswered(int operations) {
    unanswered = above0("unanswered", operations, operations > 0);
    return this;
  }

  /**
   * How many operations may wait to be sent; default 100,000. Those beyond end {@link MisoException.Unavailable} at once. They wait where
   * callers do not wait for answers, and so make more than the node answers.
   *
   * @param operations above 0
   */
  public MisoBuilder waiting(int operations) {
    waiting = above0("waiting", operations, operations > 0);
    return this;
  }

  /**
   * Connects, repeating attempts until a node answers.
   *
   * @throws MisoException.InvalidRequest if a setting is missing or cannot be used; the message names it
   * @throws MisoException.NotAllowed if the node asks for a token, and this program has none that it accepts
   * @throws MisoException.Unavailable if no node answers within the connect timeout
   */
  public Miso connect() {
    ConnectionSettings settings = settings();
    return connector().connect(settings);
  }

  /**
   * Starts connecting and does not wait: calls fail with {@link MisoException.Unavailable} until a node answers.
   *
   * @throws MisoException.InvalidRequest if a setting is missing or cannot be used; the message names it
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
        chosenTokenFile());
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

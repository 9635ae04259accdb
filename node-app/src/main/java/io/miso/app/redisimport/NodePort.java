package io.miso.app.redisimport;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.Proof;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.RedisUrl;
import io.miso.app.redisclient.Request;
import io.miso.app.redisclient.TlsFiles;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.grpc.node.v1.RedisStatus;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The Redis port through which {@code miso export} and {@code miso import} reach a node's Redis values.
 *
 * @param chosen null for the port that the node reports
 * @param authorities PEM files with further certificate authorities
 */
public record NodePort(@Nullable RedisUrl chosen, List<Path> authorities) {

  /** The port that the node reports, without further certificate authorities. */
  public static final NodePort REPORTED = new NodePort(null, List.of());

  /** The description of the option {@code --redis}. */
  public static final String DESCRIPTION =
      "The node's Redis port, as HOST:PORT or a URL. It is used only for Redis values. Default: the port that the node reports.";

  private static final String ADVICE = "Name the node's Redis port with --redis";

  /**
   * Parses the option {@code --redis}.
   *
   * @throws Misuse if it is invalid
   */
  public static NodePort of(@Nullable String option, List<Path> authorities) {
    RedisUrl url = option == null
        ? null
        : RedisUrl.parse("--redis", option.contains("://") ? option : "redis://" + option);
    if (url != null && (!url.user().isEmpty() || url.database().isPresent())) {
      throw new Misuse("--redis cannot name a user or a database");
    }
    return new NodePort(url, authorities);
  }

  /** Connects to a database, like {@link #open(NodeConnection, String, boolean)}. */
  NodeClient open(NodeConnection node, ObjectKey database, boolean mustBeNode) throws IOException {
    NodeClient client = open(node, database.function(), mustBeNode);
    RedisConnection connection = client.connection();
    try {
      if (connection.call(Request.of("SELECT", database.databaseIndex()))
          instanceof Reply.Failure failure) {
        throw new UserFailure(connection.url() + " refuses SELECT: " + failure.text());
      }
      return client;
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Connects to database 0 of a function.
   *
   * @param function empty for the default function of the port
   * @param mustBeNode false to accept any MISO node that the user has chosen, which needs no operator token
   * @throws UserFailure if the port is off or unreachable, refuses the login, or is not that of the node
   */
  NodeClient open(NodeConnection node, String function, boolean mustBeNode) throws IOException {
    StatusResponse status = chosen == null || mustBeNode
        ? node.ask(stub -> stub.status(StatusRequest.getDefaultInstance()))
        : StatusResponse.getDefaultInstance();
    RedisUrl url = chosen == null ? reported(node.address(), status) : chosen;
    RedisConnection connection = RedisConnection.open(
        url.withDefaults(function, Proof.token(url.address(), System.getenv())),
        TlsFiles.trusting(authorities),
        ADVICE);
    try {
      connection.logIn("Set MISO_TOKEN_FILE to a token for the function");
      Map<String, String> info = connection.info();
      if (!NodeClient.isNode(info) || !isFromNodeOrItsPrimary(info, status)) {
        throw new UserFailure(
            url + " is not the Redis port of the node at " + node.address() + ". " + ADVICE);
      }
      return new NodeClient(connection, info);
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  /** A node relays {@code INFO} to the function's primary, like other commands. */
  private static boolean isFromNodeOrItsPrimary(Map<String, String> info, StatusResponse status) {
    return info.getOrDefault("run_id", "").startsWith(status.getNode().getNodeId())
        || status.getPrimariesList().stream()
            .anyMatch(primary -> primary.getFunction().equals(info.get("miso_function"))
                && primary.getNode().equals(info.get("miso_node")));
  }

  private static RedisUrl reported(Address node, StatusResponse status) {
    if (!status.hasRedis()) {
      throw new UserFailure("the Redis port of the node at " + node
          + " is off. Start the node with MISO_REDIS_PORT, or use another node");
    }
    RedisStatus port = status.getRedis();
    Address bound = Address.parse(port.getAddress());
    InetAddress host = resolve(bound);
    if (host.isLoopbackAddress() && !resolve(node).isLoopbackAddress()) {
      throw new UserFailure("the Redis port of the node at " + node + " listens only on " + bound
          + ". Run this command on the node's machine, with --node 127.0.0.1:" + node.port());
    }
    Address address = host.isAnyLocalAddress() ? new Address(node.host(), bound.port()) : bound;
    return new RedisUrl(port.getTls(), "", "", address, OptionalInt.empty());
  }

  private static InetAddress resolve(Address address) {
    try {
      return InetAddress.getByName(address.host());
    } catch (UnknownHostException e) {
      throw new UserFailure("the name '" + address.host() + "' does not resolve. " + ADVICE, e);
    }
  }
}

package io.miso.app.doctor;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Request;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Security;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks which program has the Redis port, and who can use it.
 *
 * @param isRunning whether the node responded on its gRPC port
 */
record RedisCheck(NodeSettings settings, boolean isRunning, Duration limit) {
  private static final Finding.Check CHECK = new Finding.Check("redis");
  private static final String FREE_IT =
      "find it with 'ss -ltnp' and stop it, or set MISO_REDIS_PORT to another port";

  /** Returns nothing if the port is off. */
  List<Finding> findings() {
    NodeSettings.Redis redis = settings.redis();
    if (redis.port().isEmpty()) {
      return List.of();
    }
    InetAddress host;
    try (ServerSocket probe = new ServerSocket()) {
      host = InetAddress.getByName(redis.host());
      probe.bind(new InetSocketAddress(host, 0));
    } catch (IOException e) {
      return List.of(PortCheck.foreign("MISO_REDIS_HOST", redis.host()));
    }
    List<Finding> findings = new ArrayList<>();
    findings.add(ofPort(host, redis.port().getAsInt()));
    Security security = settings.security();
    if (!host.isLoopbackAddress()
        && (!security.isOn() || security.isOpenTo(Security.OpenTo.FUNCTIONS))) {
      findings.add(
          CHECK.warning(
              "any client that can reach the Redis port on " + redis.host()
                  + " can read and change its databases without a password",
              "require tokens with MISO_SECURITY_DIR, or set MISO_REDIS_HOST=127.0.0.1 (docs/security.md)"));
    }
    return findings;
  }

  private Finding ofPort(InetAddress host, int port) {
    if (port == 0) {
      return CHECK.ok("MISO_REDIS_PORT is 0, so the node picks a free port");
    }
    String subject = "port " + port + " (MISO_REDIS_PORT)";
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(host, port));
      return isRunning
          ? CHECK.fault(
              "the node is running, but does not listen on " + subject,
              "restart the node with this variable")
          : CHECK.ok(subject + " is free");
    } catch (IOException inUse) {
      InetAddress asked = host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host;
      return isRunning && settings.redis().tls().isPresent()
          ? CHECK.ok(subject + " is in use, probably by the running node; its TLS was not checked")
          : ofOccupant(subject, new Address(asked.getHostAddress(), port));
    }
  }

  /** Sends no token, because the port may belong to another program. */
  private Finding ofOccupant(String subject, Address address) {
    try (RedisConnection occupant = RedisConnection.open(address, limit)) {
      if (!(occupant.call(Request.of("PING")) instanceof Reply.Failure failure)
          || failure.text().startsWith("LOADING")) {
        if ("miso".equals(occupant.info().get("server_name"))) {
          return CHECK.ok("a MISO node answers PING on " + subject);
        }
      } else if (failure.text().startsWith("NOAUTH")
          && isRunning
          && settings.security().isOn()) {
        return CHECK.ok(subject + " answers, and requires a token");
      }
      return CHECK.fault(subject + " is in use by another Redis server", FREE_IT);
    } catch (IOException | UncheckedIOException e) {
      return CHECK.fault(
          subject + " is in use by a program that does not answer PING (" + e.getMessage() + ")",
          FREE_IT);
    }
  }
}

package io.miso.node;

import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.grpc.node.v1.UnprovenUse;
import io.miso.node.actor.NodeSystem;
import io.miso.node.identity.NodeClock;
import io.miso.node.security.Guard;
import io.miso.node.security.NodeTls;
import io.miso.node.security.OperatorToken;
import io.miso.node.security.SecurityFiles;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Security;
import io.miso.node.settings.NodeSettings.Security.OpenTo;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.transport.GrpcPeerTransport;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's access control, configured by its security directory. Without one, all clients are
 * served.
 */
final class NodeSecurity {
  private static final Logger LOG = LoggerFactory.getLogger("io.miso.node.MisoNode");

  private final NodeSettings settings;
  private final InstantSource clock;
  private final @Nullable SecurityFiles files;
  private final @Nullable NodeTls tls;
  private final boolean isExposed;

  /** @throws io.miso.node.settings.InvalidSettingsException if the directory is unusable */
  NodeSecurity(NodeSettings settings) {
    this.settings = settings;
    clock = () -> Instant.ofEpochMilli(NodeClock.system().millis());
    Security security = settings.security();
    files = security.isOn()
        ? new SecurityFiles(security.directory(), !security.isOpenTo(OpenTo.FUNCTIONS), clock)
        : null;
    isExposed = isExposed(settings);
    tls = files == null ? null : new NodeTls(files, clock);
  }

  /** Returns null if nodes do not use certificates. */
  @Nullable
  NodeTls tls() {
    return tls;
  }

  /** Creates the guard. The node must already own its data directory. */
  Guard guard() {
    return files == null
        ? Guard.open()
        : Guard.of(
            files,
            !settings.security().isOpenTo(OpenTo.FUNCTIONS),
            settings.storage().mode() == Mode.NONE
                ? ""
                : OperatorToken.in(settings.storage().directory()),
            clock);
  }

  void keepUpToDate(NodeSystem system, GrpcPeerTransport transport) {
    SecurityFiles read = files;
    if (read != null) {
      system.every(settings.security().rereadInterval(), () -> {
        if (read.reread()) {
          transport.askAnew();
        }
      });
      read.warnOfEnd();
      system.every(Duration.ofDays(1), read::warnOfEnd);
    }
  }

  /**
   * Returns whether other machines may reach this node without authentication, although the
   * operator has not opted in to that.
   */
  private static boolean isExposed(NodeSettings settings) {
    return !settings.security().isOn()
        && !settings.security().isOpenOnPurpose()
        && listensBeyondLoopback(settings);
  }

  private static boolean listensBeyondLoopback(NodeSettings settings) {
    try {
      return !InetAddress.getByName(settings.grpcHost()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return true;
    }
  }

  void warn() {
    if (isExposed) {
      LOG.warn(
          "security is off: any client that can reach {} can read and change all data. Set MISO_SECURITY_DIR to the files from 'miso ca node', or set MISO_OPEN_TO=peers,functions if the network is trusted.",
          settings.grpcHost());
    }
  }

  SecurityStatus status(Guard guard) {
    SecurityStatus.Builder status = SecurityStatus.newBuilder()
        .setOpenToPeers(settings.security().isOpenTo(OpenTo.PEERS))
        .setOpenToFunctions(settings.security().isOpenTo(OpenTo.FUNCTIONS))
        .setExposed(isExposed);
    if (files != null) {
      status.setCertificateEndsMs(files.ends().toEpochMilli());
    }
    guard
        .tolerated()
        .forEach((function, fault) ->
            status.addUnproven(UnprovenUse.newBuilder().setFunction(function).setFault(fault)));
    return status.build();
  }
}

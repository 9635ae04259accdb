package io.miso.node;

import io.miso.node.settings.NodeSettings;

/** Nodes with real sockets and timers, whose timeouts do not expire on a busy machine. A test that is about a timeout sets it. */
public final class RealNodes {
  private static final String PATIENT = """
      grpc.port = 0
      discovery.methods = [config]
      restore { near = 10 s, timeout = 20 s, first-round-timeout = 1 minute }
      peers { handshake-timeout = 1 minute, acceptable-pause = 1 minute }
      site.uplink.timeout = 1 minute
      """;

  private RealNodes() {}

  /** Returns settings for a free port, without mDNS. The changes are written as for {@link TestNodes#settings}. */
  public static NodeSettings settings(String changed) {
    return TestNodes.settings(PATIENT + changed);
  }

  public static MisoNode start(String changed) {
    return MisoNode.start(settings(changed));
  }

  /** Returns the setting that makes a node dial another one. */
  public static String seed(MisoNode other) {
    return "discovery.seeds = [\"" + other.host() + ":" + other.port() + "\"]\n";
  }
}

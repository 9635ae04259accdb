package io.miso.bench.comparison;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import java.util.List;

/** The settings of a Hazelcast member that uses only the loopback interface. */
public final class HazelcastMembers {
  public static final String HOST = "127.0.0.1";

  /** Hazelcast asks for these to reach its best performance. */
  public static final List<String> JVM_OPTIONS = List.of(
      "--add-modules=java.se",
      "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
      "--add-opens=java.base/java.lang=ALL-UNNAMED",
      "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
      "--add-opens=java.management/sun.management=ALL-UNNAMED",
      "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

  private HazelcastMembers() {}

  public static Config config(int port, int seedPort) {
    Config config = new Config()
        .setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.logging.type", "none")
        .setProperty("hazelcast.shutdownhook.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false");
    NetworkConfig network = config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(HOST);
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true).addMember(HOST + ":" + seedPort);
    return config;
  }
}

package io.miso.bench.embedded;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A Hazelcast member with one map. The backup is asynchronous and readable, so both members read locally. A write waits for the key's owner. */
final class HazelcastProfiles implements Profiles {
  /** Hazelcast asks for these to reach its best performance. */
  static final List<String> JVM_OPTIONS = List.of(
      "--add-modules=java.se",
      "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
      "--add-opens=java.base/java.lang=ALL-UNNAMED",
      "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
      "--add-opens=java.management/sun.management=ALL-UNNAMED",
      "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED");

  private static final String MAP = "users";

  private final HazelcastInstance member;
  private final IMap<String, String> map;

  HazelcastProfiles(int port, int seedPort) {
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
    config.getMapConfig(MAP).setBackupCount(0).setAsyncBackupCount(1).setReadBackupData(true);
    this.member = Hazelcast.newHazelcastInstance(config);
    this.map = member.getMap(MAP);
  }

  @Override
  public boolean hasPeer() {
    if (member.getCluster().getMembers().size() < 2) {
      return false;
    }
    // The first write assigns the partitions.
    map.set("started", "");
    return member.getPartitionService().isClusterSafe();
  }

  @Override
  public @Nullable String get(String user) {
    return map.get(user);
  }

  @Override
  public void put(String user, String profile) {
    map.set(user, profile);
  }
}

package io.miso.bench.embedded;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.miso.bench.comparison.HazelcastMembers;
import org.jspecify.annotations.Nullable;

/** A Hazelcast member with one map. The backup is asynchronous and readable, so both members read locally. A write waits for the key's owner. */
final class HazelcastProfiles implements Profiles {
  private static final String MAP = "users";

  private final HazelcastInstance member;
  private final IMap<String, String> map;

  HazelcastProfiles(int port, int seedPort) {
    Config config = HazelcastMembers.config(port, seedPort);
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

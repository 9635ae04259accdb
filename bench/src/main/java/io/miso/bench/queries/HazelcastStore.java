package io.miso.bench.queries;

import com.google.gson.Gson;
import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.IndexType;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastJsonValue;
import com.hazelcast.map.IMap;
import com.hazelcast.query.Predicates;
import io.miso.bench.comparison.HazelcastMembers;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A Hazelcast member in a process of its own, with JSON values in one map. It keeps them and their sorted index in its heap. */
public final class HazelcastStore implements Store {
  private static final String READY = "member is ready";
  private static final int BATCH = 1_000;

  private final Gson json = new Gson();
  private final MeasuredProcess member;
  private final HazelcastInstance client;
  private final IMap<String, HazelcastJsonValue> map;

  HazelcastStore(int size) throws IOException {
    int port = Ports.free();
    List<String> options = new ArrayList<>(HazelcastMembers.JVM_OPTIONS);
    options.add("-Xmx3g");
    member = MeasuredProcess.start(
        "hazelcast",
        new ProcessBuilder(
            MeasuredProcess.java(options, HazelcastStore.class, Integer.toString(port))),
        Pattern.compile(READY));
    ClientConfig config = new ClientConfig().setProperty("hazelcast.logging.type", "none");
    config.getNetworkConfig().addAddress(HazelcastMembers.HOST + ":" + port);
    config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
    client = HazelcastClient.newHazelcastClient(config);
    map = client.getMap("devices");
    for (int first = 0; first < size; first += BATCH) {
      Map<String, HazelcastJsonValue> batch = new HashMap<>();
      for (int index = first; index < Math.min(size, first + BATCH); index++) {
        batch.put(
            Store.id(index), new HazelcastJsonValue(json.toJson(Store.document(index, size))));
      }
      map.setAll(batch);
    }
    map.addIndex(IndexType.SORTED, "group");
  }

  /** Runs the member, on the given port. */
  public static void main(String[] args) {
    int port = Integer.parseInt(args[0]);
    Hazelcast.newHazelcastInstance(HazelcastMembers.config(port, port));
    System.out.println(READY);
  }

  /** Parses the values, because MISO's SDK does that too. */
  @Override
  public int fetch(int group) {
    List<Object> documents = new ArrayList<>();
    map.entrySet(Predicates.equal("group", group))
        .forEach(entry -> documents.add(json.fromJson(entry.getValue().getValue(), Map.class)));
    return documents.size();
  }

  @Override
  public MeasuredProcess server() {
    return member;
  }

  @Override
  public void close() {
    client.shutdown();
    member.close();
  }
}

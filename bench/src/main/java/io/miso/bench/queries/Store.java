package io.miso.bench.queries;

import io.miso.bench.comparison.MeasuredProcess;
import java.util.Map;

/** A server with documents in groups of {@link #GROUP_SIZE}, and an index on the group. */
interface Store extends AutoCloseable {
  int GROUP_SIZE = 20;

  /** Fetches the documents of a group, and returns their number. */
  int fetch(int group);

  MeasuredProcess server();

  @Override
  void close();

  static String id(int index) {
    return "device/" + index;
  }

  /** The members of a group are far apart in the order of ids, and so on disk. */
  static Map<String, Object> document(int index, int documents) {
    return Map.of(
        "group",
        index % (documents / GROUP_SIZE),
        "online",
        index % 3 == 0,
        "restarts",
        index % 97,
        "model",
        "model-" + index % 50,
        "serial",
        Long.toHexString(index * 0x9E3779B97F4A7C15L));
  }
}

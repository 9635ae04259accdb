package io.miso.node.codec.parts;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriteTimes;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.WriteTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes the {@link WriteTimes} of a state and of the values in a map. */
public final class WriteTimesCodec {
  private WriteTimesCodec() {}

  public static void encode(WriteTimes times, ReplicaTable table, CrdtState.Builder state) {
    if (times.isEmpty()) {
      return;
    }
    long[] byIndex = new long[table.size()];
    times.toMap().forEach((replica, timeMs) -> {
      int index = table.indexOf(replica);
      if (index >= 0) {
        byIndex[index] = timeMs;
      } else {
        state.addOtherWriteTimes(
            WriteTime.newBuilder().setReplica(ReplicaTable.encode(replica)).setTimeMs(timeMs));
      }
    });
    if (anyKnown(byIndex)) {
      Arrays.stream(byIndex).forEach(state::addWriteTimes);
    }
  }

  public static WriteTimes decode(CrdtState state, ReplicaTable table) {
    Map<ReplicaId, Long> times = new HashMap<>();
    List<Long> byIndex = state.getWriteTimesList();
    if (!byIndex.isEmpty()
        && (byIndex.size() != table.size()
            || byIndex.stream().anyMatch(timeMs -> timeMs < 0)
            || byIndex.stream().allMatch(timeMs -> timeMs == WriteTimes.UNKNOWN))) {
      throw new IllegalArgumentException("the write times do not match the replica table");
    }
    for (int index = 0; index < byIndex.size(); index++) {
      times.put(table.get(index), byIndex.get(index));
    }
    List<WriteTime> others = state.getOtherWriteTimesList();
    ReplicaTable otherTable =
        ReplicaTable.decode(others.stream().map(WriteTime::getReplica).toList());
    for (int index = 0; index < others.size(); index++) {
      ReplicaId replica = otherTable.get(index);
      if (table.indexOf(replica) >= 0 || others.get(index).getTimeMs() <= 0) {
        throw new IllegalArgumentException("the write time of " + replica + " is invalid");
      }
      times.put(replica, others.get(index).getTimeMs());
    }
    return WriteTimes.of(times);
  }

  public static CrdtState.Builder encodeMapValue(Crdt<?> value, CrdtState.Builder encoded) {
    long[] times = WriteTimes.ofMapValue(value);
    if (anyKnown(times)) {
      for (int i = 0; i < times.length; i++) {
        encoded.addEntryTimes(times[i] - (i == 0 ? 0 : times[i - 1]));
      }
    }
    return encoded;
  }

  public static Crdt<?> decodeMapValue(CrdtState encoded, Crdt<?> value) {
    long[] times = new long[encoded.getEntryTimesCount()];
    if (times.length == 0) {
      return value;
    }
    for (int i = 0; i < times.length; i++) {
      times[i] = encoded.getEntryTimes(i) + (i == 0 ? 0 : times[i - 1]);
    }
    if (!anyKnown(times) || Arrays.stream(times).anyMatch(timeMs -> timeMs < 0)) {
      throw new IllegalArgumentException("the write times of a map value are invalid");
    }
    return WriteTimes.intoMapValue(value, times);
  }

  private static boolean anyKnown(long[] times) {
    for (long timeMs : times) {
      if (timeMs != WriteTimes.UNKNOWN) {
        return true;
      }
    }
    return false;
  }
}

package io.miso.bench.everyday;

import io.miso.bench.everyday.Workload.Action;
import io.miso.bench.load.LoadDriver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/**
 * One timed run of a workload on one store. The seeds determine all operations, so the {@link Ledger} can replay them from the number of
 * operations per caller, and the timed code keeps no records.
 *
 * @param prefix the start of every object id and Redis key
 * @param seeds one per caller, from 1 to {@link #MODULUS} - 1
 */
record Turn(
    Workload workload,
    String prefix,
    int keys,
    int keysPerObject,
    List<Integer> seeds,
    Duration length) {

  static final int MODULUS = Integer.MAX_VALUE;
  private static final long MULTIPLIER = 48_271;

  String objectId(int key) {
    return prefix + "/" + key / keysPerObject;
  }

  String crdtName(int key) {
    return "k" + key;
  }

  String redisKey(int key) {
    return prefix + ":" + key;
  }

  Operations operations(int caller) {
    return new Operations(caller);
  }

  /** One blocking request. */
  interface Call {
    void make(int caller, int key, boolean isRead);
  }

  /** Runs the turn at full speed, and returns how many calls each caller completed. */
  List<Long> runBlocking(Call call) throws ExecutionException, InterruptedException {
    return new LoadDriver(seeds.size(), 0, length).run(caller -> {
      Operations operations = operations(caller);
      return () -> call.make(caller, operations.nextKey(), operations.isRead());
    });
  }

  /** The operations of one caller. It uses the MINSTD generator, which the Python and Node.js clients reproduce exactly. */
  final class Operations {
    private long random;

    private Operations(int caller) {
      random = seeds.get(caller);
    }

    /** Advances to the next operation and returns its key. */
    int nextKey() {
      random = random * MULTIPLIER % MODULUS;
      return (int) (random % keys);
    }

    /** Returns whether the current operation is a read. */
    boolean isRead() {
      return workload.action == Action.READ_OR_ASSIGN && random <= MODULUS / 2;
    }
  }
}

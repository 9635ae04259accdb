package io.miso.app.demo;

import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;

/** The demo's function: every instance adds its partial sums to one shared counter. */
record AllReduce(PNCounter total) {
  static final String FUNCTION = "all-reduce";
  static final String COUNTER = "total";
  /** POST a chunk, one integer a line, to have it reduced; GET to read the total. */
  static final String PATH = "/";
  /** POST to wait until every node has this node's data. Returns the number of peers. */
  static final String SYNC_PATH = "/sync";
  /** The key of a function's address in its ready file. */
  static final String HTTP = "http";
  /** The key of a node's address in its ready file. */
  static final String GRPC = "grpc";
  /** The key of a node's peer address in its ready file. */
  static final String PEERS = "peers";

  static AllReduce on(StatefulObject object) {
    return new AllReduce(object.getPNCounter(COUNTER));
  }

  /** Sums a chunk of numbers, adds the sum to the total, and returns the chunk's sum. */
  long reduce(long[] numbers) {
    long sum = 0;
    for (long number : numbers) {
      sum = Math.addExact(sum, number);
    }
    if (sum > 0) {
      total.add(sum);
    } else if (sum < 0) {
      total.subtract(Math.negateExact(sum));
    }
    return sum;
  }

  /** The total as this instance's node knows it. */
  long result() {
    return total.getValue();
  }
}

package io.miso.redis.unsafe;

/** A use of a key that only works on one node. */
enum Pattern {
  LOCK("lock"),
  QUEUE("queue"),
  COMPARE_AND_SET("compare-and-set"),
  CONSUMER_GROUP("consumer group");

  final String label;

  Pattern(String label) {
    this.label = label;
  }
}

package io.miso.bench.writers;

/** The resources that all daemons of a cluster used for some requests. The methods return figures per request. */
record Cost(long requests, Usage usage, ThreadUsage threads, GcLog.Volume heap) {
  /** Leaves out the JIT compilers, whose work does not grow with the requests. */
  double cpuMicros() {
    return (usage.cpuMicros() - threads.micros(name -> name.contains("Compiler"))) / requests;
  }

  double threadMicros(String name) {
    return threads.micros(name::equals) / requests;
  }

  double switches() {
    return (double) threads.switches() / requests;
  }

  double allocatedBytes() {
    return heap.allocated() / requests;
  }

  double promotedBytes() {
    return heap.promoted() / requests;
  }

  double diskBytes() {
    return (double) usage.diskBytes() / requests;
  }
}

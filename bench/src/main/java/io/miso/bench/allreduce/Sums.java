package io.miso.bench.allreduce;

/** Where a function keeps the partial sums of a job. */
interface Sums {
  void write(String job, String chunk, long partial);

  /** Returns once what was written here can be read everywhere. */
  default void share(String job) {}

  long read(String job);
}

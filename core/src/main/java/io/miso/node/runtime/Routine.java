package io.miso.node.runtime;

/** Marks the frequent messages of a core from {@link Runner#startOnLoop}. They go to the event loop first, and all others straight to a worker. */
public interface Routine {}

package io.miso.app;

/**
 * A command that nodes do not need. It is in a separate jar, which is not on a node's class path,
 * and is found through {@code META-INF/services}.
 */
public interface Tool {}

package io.miso.redis.scripting;

import org.jspecify.annotations.Nullable;

/** The scripts and libraries of one MISO function. Nothing in it is shared with another function. */
final class Tenant {

  /** The estimated size of two sandboxes. */
  private static final long BASE_BYTES = 96 * 1024;

  final ScriptCache scripts;
  final FunctionLibraries libraries;
  private final ScriptLimits limits;
  private @Nullable Sandbox sandbox;

  /** The value of {@link #bytes} that {@link Tenants} has in its total. */
  long accountedBytes;

  Tenant(ScriptLimits limits) {
    this.limits = limits;
    scripts = new ScriptCache(limits.retainedBytes());
    libraries = new FunctionLibraries(limits);
  }

  /** Returns the sandbox for {@code EVAL}. */
  Sandbox sandbox() {
    if (sandbox == null) {
      sandbox = Sandbox.forScripts(limits);
    }
    return sandbox;
  }

  long bytes() {
    return BASE_BYTES + scripts.bytes() + libraries.bytes();
  }
}

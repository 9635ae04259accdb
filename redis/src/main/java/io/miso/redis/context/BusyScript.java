package io.miso.redis.context;

import io.miso.redis.command.Call;

/** A script or function that has run for longer than {@code busy-reply-threshold}, as other clients see it. */
public interface BusyScript {

  /** Returns the {@code EVAL} or {@code FCALL} that started it. */
  Call call();

  /** Returns the text of the error that other commands get. */
  String busyError();

  /** Returns true if it was started by {@code FCALL} or {@code FCALL_RO}. */
  boolean isFunction();

  long elapsedMs();

  /** Makes the script end without effect as soon as it continues. */
  void kill();
}

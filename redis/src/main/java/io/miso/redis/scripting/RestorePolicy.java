package io.miso.redis.scripting;

/** How new libraries treat the existing ones. */
enum RestorePolicy {
  /** Fails if a library exists. */
  APPEND,
  /** Replaces the libraries with the same names. */
  REPLACE,
  /** Deletes all libraries first. */
  FLUSH
}

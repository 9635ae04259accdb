package io.miso.sdk;

/**
 * The CRDTs of an object, addressed by name: all types that a map can hold, and
 * {@link BoundedCounter}.
 */
public interface ObjectCrdts extends Crdts<String> {

  /** Returns a handle to a counter that never drops below 0. A map cannot hold this type. */
  BoundedCounter getBoundedCounter(String name);
}

package io.miso.sdk.binding.proxy;

import io.miso.sdk.ElementType;

/** A proxy that encodes the expected value of a condition like the elements or keys that it writes. */
interface Typed<E> {
  ElementType<E> type();
}

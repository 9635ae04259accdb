package io.miso.sdk.binding;

import io.miso.sdk.Element;

/** An element type that can also encode the parts of its values, for the writes to a path in a document. */
public interface PartEncoder {
  /**
   * Encodes a part of a document.
   *
   * @throws io.miso.sdk.MisoException.InvalidRequest if the part cannot be represented as an element
   */
  Element encodePart(Object part);
}

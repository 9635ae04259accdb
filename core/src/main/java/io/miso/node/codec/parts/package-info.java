/**
 * The building blocks from which each data type assembles its encoded state. Decoders throw {@link
 * java.lang.IllegalArgumentException} for input that is not canonical.
 */
@NullMarked
package io.miso.node.codec.parts;

import org.jspecify.annotations.NullMarked;

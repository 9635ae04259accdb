/**
 * Converts records and other classes to and from elements with Jackson. This is the only package of
 * the SDK that depends on Jackson. To use it, add either
 * {@code com.fasterxml.jackson.core:jackson-databind} (Jackson 2) or
 * {@code tools.jackson.core:jackson-databind} (Jackson 3) to your dependencies. The classes for
 * Jackson 3 have a 3 in their names, and neither version needs the other.
 */
@NullMarked
package io.miso.sdk.jackson;

import org.jspecify.annotations.NullMarked;

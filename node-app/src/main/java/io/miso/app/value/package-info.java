/**
 * Parses and formats CRDT values of any type for the command line. Arguments become elements, and
 * values become lines of text or JSON.
 */
@NullMarked
package io.miso.app.value;

import org.jspecify.annotations.NullMarked;

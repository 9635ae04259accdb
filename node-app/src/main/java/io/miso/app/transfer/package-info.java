/**
 * Exports the data of functions from a node to a file, and imports it. An import changes only the
 * differences, so nothing is counted twice.
 */
@NullMarked
package io.miso.app.transfer;

import org.jspecify.annotations.NullMarked;

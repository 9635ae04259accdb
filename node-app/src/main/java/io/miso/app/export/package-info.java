/**
 * The export file format: one line per CRDT, with its value. This package writes and reads the
 * lines, and rejects an invalid one with its line number. It does not contact a node.
 */
@NullMarked
package io.miso.app.export;

import org.jspecify.annotations.NullMarked;

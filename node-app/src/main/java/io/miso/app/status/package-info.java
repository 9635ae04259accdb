/** Formats a node's status, once or continuously, as tables for people and as JSON for programs. */
@NullMarked
package io.miso.app.status;

import org.jspecify.annotations.NullMarked;

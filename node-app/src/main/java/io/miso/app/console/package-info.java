/**
 * The read-only web console of a node. It rejects unauthorized requests, and serves figures, lists
 * and values.
 */
@NullMarked
package io.miso.app.console;

import org.jspecify.annotations.NullMarked;

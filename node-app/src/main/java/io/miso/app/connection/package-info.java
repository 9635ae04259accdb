/**
 * Connects commands to a node. It derives the address and the token from options and the
 * environment, and turns connection failures into readable messages.
 */
@NullMarked
package io.miso.app.connection;

import org.jspecify.annotations.NullMarked;

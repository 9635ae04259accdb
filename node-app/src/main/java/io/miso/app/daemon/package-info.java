/**
 * The node as a foreground process. It turns the environment into settings, and runs the node with
 * its log, probes and metrics until it is stopped.
 */
@NullMarked
package io.miso.app.daemon;

import org.jspecify.annotations.NullMarked;

/**
 * Encodes and decodes the messages of the session protocol, within the frame size and the nesting
 * depth that a client can read. In: frames, and the node's results. Out: steps, and frames.
 */
@NullMarked
package io.miso.node.session.frame;

import org.jspecify.annotations.NullMarked;

/**
 * Node discovery: finds peers and keeps one stream to each. Its inputs are addresses, handshakes
 * and time. Its outputs are addresses to dial and established streams.
 */
@NullMarked
package io.miso.node.membership;

import org.jspecify.annotations.NullMarked;

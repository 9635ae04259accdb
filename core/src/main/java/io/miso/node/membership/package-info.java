/** Node discovery: finds peers and keeps one stream to each. In: addresses, handshakes, time. Out: addresses to dial, and established streams. */
@NullMarked
package io.miso.node.membership;

import org.jspecify.annotations.NullMarked;

/** Node discovery: finds peers, keeps one stream to each. In: addresses, handshakes, time. Out: whom to dial, and streams that passed. */
@NullMarked
package io.miso.node.overlay;

import org.jspecify.annotations.NullMarked;

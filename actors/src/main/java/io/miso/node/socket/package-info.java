/** Direct connections: length-prefixed frames over TCP or a Unix socket, on the JDK's channels (docs/adr/0037-direct-connections.md). */
@NullMarked
package io.miso.node.socket;

import org.jspecify.annotations.NullMarked;

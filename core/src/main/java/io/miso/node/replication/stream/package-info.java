/** The one stream between two nodes, and who is at its other end. In: frames. Out: frames, and its end. */
@NullMarked
package io.miso.node.replication.stream;

import org.jspecify.annotations.NullMarked;

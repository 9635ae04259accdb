/** Decides which changes and answers go to a peer next, and when. */
@NullMarked
package io.miso.node.replication.shipping;

import org.jspecify.annotations.NullMarked;

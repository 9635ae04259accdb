/** Who a node is, under which replica ids it writes, and where it takes the time from. In: what was on disk, and the clock. Out: ids and time stamps. */
@NullMarked
package io.miso.node.identity;

import org.jspecify.annotations.NullMarked;

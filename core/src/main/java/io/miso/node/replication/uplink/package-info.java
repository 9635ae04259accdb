/** The additional parts of a stream to another site: admission, membership records and pacing. */
@NullMarked
package io.miso.node.replication.uplink;

import org.jspecify.annotations.NullMarked;

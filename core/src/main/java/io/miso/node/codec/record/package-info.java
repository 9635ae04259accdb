/** The compact encoding of states that memory, the journal, checkpoints and the replication log share. {@link io.miso.node.codec.record.StateEncoder} describes it. */
@NullMarked
package io.miso.node.codec.record;

import org.jspecify.annotations.NullMarked;

/** The checkpoints of replicas, with their index entries and totals. */
@NullMarked
package io.miso.node.storage.checkpoint;

import org.jspecify.annotations.NullMarked;

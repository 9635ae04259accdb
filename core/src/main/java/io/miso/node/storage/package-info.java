/**
 * The persistent state of a node (docs/adr/0034-journal.md). In: replicas that changed. Out: notice that
 * they are on disk, and checkpointed replicas at a start or on demand.
 */
@NullMarked
package io.miso.node.storage;

import org.jspecify.annotations.NullMarked;

package io.miso.node.storage.recovery;

import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Metadata;
import java.util.Map;

/**
 * A store after its {@link Recovery}.
 *
 * @param metadata has no identity if the store is new
 * @param checkpoints those of the present life. The unsaved states may refer to their pages.
 * @param unsaved the replicas that still need the journal; modifiable
 * @param journalBytes 0 if the journal was deleted
 */
public record Recovered(
    Metadata metadata,
    Checkpoints checkpoints,
    Map<CrdtKey, JournalReplay.Outcome> unsaved,
    long journalBytes) {}

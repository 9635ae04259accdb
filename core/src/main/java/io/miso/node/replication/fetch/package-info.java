/** Initial fetches (docs/adr/0035-initial-fetch.md). In: names that the engine lacks, and a peer's fetch frames. Out: frames, and the end of each fetch. */
@NullMarked
package io.miso.node.replication.fetch;

import org.jspecify.annotations.NullMarked;

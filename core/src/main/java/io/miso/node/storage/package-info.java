/** What a node keeps on disk (docs/adr/0022-durability.md). In: copies that changed. Out: word that they are on disk, and copies at a start or on demand. */
@NullMarked
package io.miso.node.storage;

import org.jspecify.annotations.NullMarked;

/** The entries of the journal, and its length. */
@NullMarked
package io.miso.node.storage.journal;

import org.jspecify.annotations.NullMarked;

/** The pages of large collections in the store, and the deletion of those that no state needs (docs/adr/0058-pages.md). */
@NullMarked
package io.miso.node.storage.pages;

import org.jspecify.annotations.NullMarked;

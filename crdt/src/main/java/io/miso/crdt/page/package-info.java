/**
 * Immutable B+ trees of packed pages, which hold large collections (docs/adr/0058-pages.md). This package is internal.
 *
 * <p>A {@link io.miso.crdt.page.PageTree} maps byte strings to byte strings. Its pages are in the heap until a {@link io.miso.crdt.page.PageWriter} saves
 * them in a {@link io.miso.crdt.page.PageFile}. A {@link io.miso.crdt.page.PageCache} then decides which of them stay. Neither changes the value of a tree.
 */
@NullMarked
package io.miso.crdt.page;

import org.jspecify.annotations.NullMarked;

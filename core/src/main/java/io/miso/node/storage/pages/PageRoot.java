package io.miso.node.storage.pages;

import com.google.protobuf.ByteString;

/**
 * The part of a checkpoint that leads to its pages.
 *
 * @param nextId above the ids of those pages
 * @param links see {@link io.miso.crdt.PagedState#root}
 */
public record PageRoot(long nextId, ByteString links) {}

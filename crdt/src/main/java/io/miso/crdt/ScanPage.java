package io.miso.crdt;

import java.util.List;

/**
 * One page of a scan that starts at cursor 0. The scan returns every element that is present from its first page to its last exactly once.
 *
 * @param next the cursor of the next page as an unsigned number; 0 after the last page
 */
public record ScanPage<T>(List<T> elements, long next) {}

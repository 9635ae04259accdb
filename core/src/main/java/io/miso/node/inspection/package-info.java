/**
 * Presents a node's data to people, without changing it or marking a function as used. In:
 * replicas. Out: lists and values.
 */
@NullMarked
package io.miso.node.inspection;

import org.jspecify.annotations.NullMarked;

/**
 * Queries, indexes and live queries over the documents of a function (docs/adr/0061-queries.md). {@link io.miso.node.query.Queries} is the entrance. In: queries, and the
 * engine's changes. Out: pages, the events of live queries, and index entries for storage. Unless a class says otherwise, only the actor of the queries uses it.
 */
@NullMarked
package io.miso.node.query;

import org.jspecify.annotations.NullMarked;

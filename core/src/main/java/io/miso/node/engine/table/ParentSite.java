package io.miso.node.engine.table;

/**
 * The site to which this one passes the changes of a CRDT.
 *
 * @param isKnown false if no node has ever reached it, so that no tombstone waits for it
 * @param currentAtMs the last time of day at which it was online and not behind: {@link Long#MAX_VALUE} if it is now, and 0 if it has not been since the start
 */
public record ParentSite(boolean isKnown, long currentAtMs) {}

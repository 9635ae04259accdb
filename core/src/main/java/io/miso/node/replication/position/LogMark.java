package io.miso.node.replication.position;

import java.util.List;

/**
 * A point in this node's log, for one function. A peer's actor gets it after everything that was queued for the peer before that point.
 *
 * @param index the last log entry before the mark
 * @param number a scan that starts after the mark finds every change up to this number
 * @param logged every change up to this number is in an entry before the mark, as far as a peer needed it
 * @param positions those that this node had at {@code number}
 * @param revision the {@link Positions#revision} of those
 */
public record LogMark(
    long index, long number, long logged, List<Positions.Entry> positions, long revision) {}

package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.CrdtState;

/** A delta or the full state of one CRDT in a frame. */
public record CrdtUpdate(CrdtAddress address, CrdtState state, boolean isFull) {}

/** Runs MicroRaft in an actor, on protobuf messages. No other package uses the library. */
@NullMarked
package io.miso.node.voting.raft;

import org.jspecify.annotations.NullMarked;

/**
 * Keeps a restored, copied or returning node from losing writes and from undoing deletions (docs/adr/0015-recovery.md). Its input is each stream that has passed
 * the handshake. Its outputs are that stream, ready for replication, and the deletions that this node has missed. Start at {@link
 * io.miso.node.recovery.RecoveryCore}.
 */
@NullMarked
package io.miso.node.recovery;

import org.jspecify.annotations.NullMarked;

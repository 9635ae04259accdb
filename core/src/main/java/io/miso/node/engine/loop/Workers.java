package io.miso.node.engine.loop;

import io.miso.node.runtime.Mailbox;

/**
 * The actors for work that must not run on an event loop.
 *
 * @param loader reads replicas from disk for local calls
 * @param bulkLoader reads them for peers, watches and expiry
 * @param scanner does longer work, which would delay those reads
 */
public record Workers(
    Mailbox<Runnable> loader, Mailbox<Runnable> bulkLoader, Mailbox<Runnable> scanner) {}

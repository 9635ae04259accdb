/** Waits until peers and sites have some data, and reports which ones do. */
@NullMarked
package io.miso.node.replication.sync;

import org.jspecify.annotations.NullMarked;

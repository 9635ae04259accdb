/** Compares automatic failover with Valkey and Sentinel, and with a manual primary. */
@NullMarked
package io.miso.bench.failover;

import org.jspecify.annotations.NullMarked;

/** Application traffic on several nodes that all take writes, compared with Valkey and its replicas. */
@NullMarked
package io.miso.bench.writers;

import org.jspecify.annotations.NullMarked;

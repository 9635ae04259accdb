/**
 * A node's gRPC port: request routing and connection handling. This package serves the session,
 * health and reflection streams. Unary calls are checked in {@code call} and served in
 * {@code service}.
 */
@NullMarked
package io.miso.node.endpoint;

import org.jspecify.annotations.NullMarked;

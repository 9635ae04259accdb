/**
 * The checks common to all calls: authentication, deadlines and size limits. HTTP requests are
 * passed to their service complete and validated, and each failure becomes a gRPC status with the
 * reason.
 */
@NullMarked
package io.miso.node.endpoint.call;

import org.jspecify.annotations.NullMarked;

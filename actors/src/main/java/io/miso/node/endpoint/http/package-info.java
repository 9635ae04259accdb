/**
 * The HTTP/JSON API under {@code /v1}, an adapter onto the node's operations. {@code Routes} is the table from which both the routing and the
 * OpenAPI document are derived. Start at {@code HttpApi}.
 */
@NullMarked
package io.miso.node.endpoint.http;

import org.jspecify.annotations.NullMarked;

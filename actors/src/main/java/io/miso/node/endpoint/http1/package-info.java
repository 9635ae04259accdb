/** The HTTP/1 protocol of the function port and the management port. */
@NullMarked
package io.miso.node.endpoint.http1;

import org.jspecify.annotations.NullMarked;

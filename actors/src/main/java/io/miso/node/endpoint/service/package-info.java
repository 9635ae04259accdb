/**
 * The unary services. They validate the requests, turn them into node operations, and build the
 * responses from the outcomes.
 */
@NullMarked
package io.miso.node.endpoint.service;

import org.jspecify.annotations.NullMarked;

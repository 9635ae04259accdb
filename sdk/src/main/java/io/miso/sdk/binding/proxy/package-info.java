/**
 * Implements the objects and proxies of {@code io.miso.sdk} on top of any binding. The entry point
 * is {@link io.miso.sdk.binding.proxy.BoundMiso}. Each call becomes an operation on a
 * {@link io.miso.sdk.binding.proxy.Place} and is sent through a
 * {@link io.miso.sdk.binding.proxy.Place.Way}. Results are decoded to the function's own classes.
 */
@NullMarked
package io.miso.sdk.binding.proxy;

import org.jspecify.annotations.NullMarked;

/**
 * The interface between the SDK's proxies and a remote or embedded node. A binding takes operations
 * ({@link io.miso.sdk.binding.Op}) on CRDTs ({@link io.miso.sdk.binding.CrdtRef}), and returns
 * results ({@link io.miso.sdk.binding.OpResult}) and watch events
 * ({@link io.miso.sdk.binding.Feed}). Functions should not use this package.
 */
@NullMarked
package io.miso.sdk.binding;

import org.jspecify.annotations.NullMarked;

/**
 * OpenTelemetry tracing for the SDK; see {@link io.miso.sdk.tracing.MisoTracing}. No other package
 * of the SDK needs OpenTelemetry on the class path.
 */
@NullMarked
package io.miso.sdk.tracing;

import org.jspecify.annotations.NullMarked;

/**
 * The driver of the Java SDK, which also serves as an example. It turns JSON lines into SDK calls,
 * and writes responses and watch notifications as JSON lines.
 */
@NullMarked
package io.miso.app.conformance.driver;

import org.jspecify.annotations.NullMarked;

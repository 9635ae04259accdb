/**
 * Tests an SDK in any language against the scenarios in {@code conformance/}. It takes the
 * scenarios and a driver's command line, and prints one row per scenario.
 */
@NullMarked
package io.miso.app.conformance;

import org.jspecify.annotations.NullMarked;

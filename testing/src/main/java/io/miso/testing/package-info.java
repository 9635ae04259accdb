/** JUnit 5 support for testing functions on a simulated cluster. */
@NullMarked
package io.miso.testing;

import org.jspecify.annotations.NullMarked;

/** The commands for triggers. */
@NullMarked
package io.miso.app.trigger;

import org.jspecify.annotations.NullMarked;

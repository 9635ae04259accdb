/**
 * The life cycle of this process: clean shutdown, supervision by a parent process, and removal of
 * temporary files. This is the only package that reads the clock.
 */
@NullMarked
package io.miso.app.process;

import org.jspecify.annotations.NullMarked;

/**
 * A command's terminal input and output. Untrusted text is escaped so that it can neither control
 * the terminal nor break a line, and each failure is reported in one line.
 */
@NullMarked
package io.miso.app.terminal;

import org.jspecify.annotations.NullMarked;

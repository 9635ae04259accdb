/**
 * The {@code miso} program. It parses the command line, loads only the classes of the chosen
 * command, and returns an exit code. Commands that nodes do not need are loaded as services.
 */
@NullMarked
package io.miso.app;

import org.jspecify.annotations.NullMarked;

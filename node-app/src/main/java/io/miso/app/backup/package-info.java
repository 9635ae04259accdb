/** The command that copies the data directory of a running node. */
@NullMarked
package io.miso.app.backup;

import org.jspecify.annotations.NullMarked;

/** The disk space of functions: its measurement, quotas, and the reserve for a full disk. */
@NullMarked
package io.miso.node.storage.space;

import org.jspecify.annotations.NullMarked;

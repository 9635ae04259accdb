/** The keys and encodings of the stored data. */
@NullMarked
package io.miso.node.storage.format;

import org.jspecify.annotations.NullMarked;

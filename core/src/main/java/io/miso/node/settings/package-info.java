/** Settings of a node, read once and validated. In: configuration and variables. Out: immutable settings, or an error that names the key. */
@NullMarked
package io.miso.node.settings;

import org.jspecify.annotations.NullMarked;

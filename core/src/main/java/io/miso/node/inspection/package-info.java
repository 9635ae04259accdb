/** What a node holds, laid out for people: no function counts as used by it, and nothing is changed. In: copies. Out: lists and values. */
@NullMarked
package io.miso.node.inspection;

import org.jspecify.annotations.NullMarked;

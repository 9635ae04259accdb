/** Sessions of function instances: one stream each, of which nothing is applied twice (docs/adr/0016-session-protocol.md). In: frames of a function. Out: operations, and frames with their results. */
@NullMarked
package io.miso.node.session;

import org.jspecify.annotations.NullMarked;

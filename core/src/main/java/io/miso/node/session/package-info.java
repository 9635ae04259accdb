/**
 * Sessions of function instances. Each has one stream at a time, and applies no operation twice
 * (docs/adr/0016-session-protocol.md). In: frames from a function. Out: operations, and frames with
 * their results.
 */
@NullMarked
package io.miso.node.session;

import org.jspecify.annotations.NullMarked;

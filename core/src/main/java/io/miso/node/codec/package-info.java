/**
 * The only place where data types are encoded and decoded. Equal states have equal bytes; the
 * format is in {@code miso/replication/v1/state.proto}. In: states or bytes. Out: bytes or
 * validated states.
 */
@NullMarked
package io.miso.node.codec;

import org.jspecify.annotations.NullMarked;

/** By what copies are compared with those of peers: hashes of keys and digests of states, kept up to date at the cost of what changed. In: keys of copies that changed. Out: the digests of a function at one moment. */
@NullMarked
package io.miso.node.replication.digest;

import org.jspecify.annotations.NullMarked;

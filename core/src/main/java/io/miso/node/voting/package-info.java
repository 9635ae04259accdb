/** The voters of a site, which decide failovers by Raft (docs/adr/0051-voters.md). Other packages use them through {@link io.miso.node.voting.Arbiter}. */
@NullMarked
package io.miso.node.voting;

import org.jspecify.annotations.NullMarked;

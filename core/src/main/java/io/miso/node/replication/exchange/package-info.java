/** What nodes ask each other, and what they answer: states for a restore, rights, summaries of large states. In: questions, and the copies here. Out: frames. */
@NullMarked
package io.miso.node.replication.exchange;

import org.jspecify.annotations.NullMarked;

/** What runs the rules of a node, seen from them: a mailbox, timers, others like it, and the time that nodes agree on. Actors are one way to run a core, the simulator is another. In: messages. Out: messages and timers. */
@NullMarked
package io.miso.node.core;

import org.jspecify.annotations.NullMarked;

/** Operations on bounded counters that need rights which are elsewhere: which wait, for how long, and whom to ask. In: operations, answers, time. Out: questions. */
@NullMarked
package io.miso.node.engine.rights;

import org.jspecify.annotations.NullMarked;

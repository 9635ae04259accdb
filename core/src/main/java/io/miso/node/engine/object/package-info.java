/** The objects and replicas of one event loop, and the requests that wait for them. Start at {@link io.miso.node.engine.object.ObjectCore}. */
@NullMarked
package io.miso.node.engine.object;

import org.jspecify.annotations.NullMarked;

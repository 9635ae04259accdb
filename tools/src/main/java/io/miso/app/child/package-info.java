/**
 * Runs other MISO processes on this machine for the duration of a run. It provides their addresses,
 * their last output, and connections to them that can be broken on demand.
 */
@NullMarked
package io.miso.app.child;

import org.jspecify.annotations.NullMarked;

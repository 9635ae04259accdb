/**
 * The commands that show and change the data in a function's objects. Each opens the object on one
 * node, and exits when that node has responded.
 */
@NullMarked
package io.miso.app.object;

import org.jspecify.annotations.NullMarked;

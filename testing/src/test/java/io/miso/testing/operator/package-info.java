/** Tests of recovery on complete nodes, which use only the means of clients and operators. */
@NullMarked
package io.miso.testing.operator;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.miso.bench.report;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.miso.bench.sites;

import org.jspecify.annotations.NullMarked;

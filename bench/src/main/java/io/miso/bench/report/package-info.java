/** What an experiment leaves. In: settings, samples, tables and targets. Out: JSON, plots, and its part of the page of benchmarks. */
@NullMarked
package io.miso.bench.report;

import org.jspecify.annotations.NullMarked;

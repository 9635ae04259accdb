/** The study's AllReduce: functions add up chunks of numbers, and all read the sum, with MISO and with what people would use instead. */
@NullMarked
package io.miso.bench.allreduce;

import org.jspecify.annotations.NullMarked;

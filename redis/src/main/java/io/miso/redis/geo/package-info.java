/** The geospatial commands, which store geohashes as the scores of a sorted set. */
@NullMarked
package io.miso.redis.geo;

import org.jspecify.annotations.NullMarked;

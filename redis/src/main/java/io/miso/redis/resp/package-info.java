/** The Redis serialization protocol, versions 2 and 3. */
@NullMarked
package io.miso.redis.resp;

import org.jspecify.annotations.NullMarked;

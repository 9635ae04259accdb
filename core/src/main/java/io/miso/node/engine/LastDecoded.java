package io.miso.node.engine;

import io.miso.node.engine.replica.Published;
import org.jspecify.annotations.Nullable;

/** The record that a loop has decoded last. A command reads its key before it writes, and the next command often has the same key. */
final class LastDecoded {

  private @Nullable Published record;
  private @Nullable Published decoded;

  /** Like {@link Published#decoded}. */
  Published of(Published version) {
    if (!version.isSmall()) {
      return version;
    }
    if (!version.isSameAs(record) || decoded == null) {
      record = version;
      decoded = version.decoded();
    }
    return decoded;
  }
}

package io.miso.app.daemon;

import java.io.IOException;

/** Sends typical requests to one node of a {@link ScratchCluster}. Its data is bounded, or expires within seconds. */
interface ScratchClient extends AutoCloseable {
  /** The concurrent users of a round. They are few, so that the code of commits and batches runs nearly as often as that of requests. */
  int USERS = 8;

  /** Sends about ten requests for each user, and throws if one fails. */
  void round(int number) throws IOException;

  @Override
  void close() throws IOException;
}

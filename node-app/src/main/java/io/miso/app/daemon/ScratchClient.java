package io.miso.app.daemon;

import java.io.IOException;

/** Sends typical requests to one node of a {@link ScratchCluster}. Its data is bounded, or expires within seconds. */
interface ScratchClient extends AutoCloseable {
  /** The concurrent users of a round. A single user would mostly wait, because the compilers keep the cores busy. */
  int USERS = 32;

  /** Sends about ten requests for each user, and throws if one fails. */
  void round(int number);

  @Override
  void close() throws IOException;
}

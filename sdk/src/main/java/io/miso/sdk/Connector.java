package io.miso.sdk;

/**
 * The service provider interface for connections to a daemon. {@link MisoBuilder} loads the
 * implementation with {@link java.util.ServiceLoader}; applications do not use it directly.
 */
public interface Connector {

  /** Starts connecting in the background and returns immediately. */
  Miso open(ConnectionSettings settings);

  /**
   * Connects and waits until the session is established.
   *
   * @throws MisoException.Unavailable if no node responds within the connect timeout
   */
  Miso connect(ConnectionSettings settings);
}

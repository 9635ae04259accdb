package io.miso.node.transport;

import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The peer that has opened a gRPC stream.
 *
 * @param session null if the peer has not authenticated
 */
record Dialler(String address, @Nullable SSLSession session) {}

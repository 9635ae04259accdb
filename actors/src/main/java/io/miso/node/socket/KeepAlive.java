package io.miso.node.socket;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;

/** The TCP keep-alive of accepted connections. */
public final class KeepAlive {

  private KeepAlive() {}

  /** Makes the kernel close an idle connection about four minutes after the client's machine has disappeared. */
  public static void enable(SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    set(channel, ExtendedSocketOptions.TCP_KEEPIDLE, 120);
    set(channel, ExtendedSocketOptions.TCP_KEEPINTERVAL, 30);
    set(channel, ExtendedSocketOptions.TCP_KEEPCOUNT, 4);
  }

  private static void set(SocketChannel channel, SocketOption<Integer> option, int value)
      throws IOException {
    if (channel.supportedOptions().contains(option)) {
      channel.setOption(option, value);
    }
  }
}

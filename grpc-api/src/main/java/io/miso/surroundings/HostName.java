package io.miso.surroundings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds this machine's host name. */
public final class HostName {
  private static final Path OF_LINUX = Path.of("/proc/sys/kernel/hostname");

  private HostName() {}

  /** Returns the host name, even if it does not resolve to an address. */
  public static String own() {
    try {
      String name = Files.readString(OF_LINUX).strip();
      if (!name.isEmpty()) {
        return name;
      }
    } catch (IOException notLinux) {
      // Fall back to the lookup below.
    }
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return lookedUp(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Extracts an unresolvable host's name, which Java reports only in the message
   * {@code NAME: reason}.
   */
  static String lookedUp(String message) {
    int end = message.indexOf(": ");
    return end > 0 ? message.substring(0, end) : "localhost";
  }
}

package io.miso.app.connection;

import io.miso.app.terminal.UserFailure;
import io.miso.node.security.OperatorToken;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.surroundings.Address;
import io.miso.surroundings.HostName;
import io.miso.surroundings.TokenFile;
import io.miso.surroundings.Variables;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a command's token: the one in {@code MISO_TOKEN_FILE}, or else the operator token in the
 * data directory of a node on this machine.
 */
public final class Proof {
  /** The data directory in the Debian package's systemd unit. */
  private static final Path SERVICE = Path.of("/var/lib/miso");

  private Proof() {}

  /** Returns the token file, or empty if this user can read none. */
  public static Optional<Path> file(Address node, Map<String, String> variables) {
    String chosen = Variables.text(variables, TokenFile.VARIABLE);
    if (!chosen.isEmpty()) {
      return Optional.of(Path.of(chosen));
    }
    return isHere(node)
        ? Stream.of(data(variables), Optional.of(SERVICE))
            .flatMap(Optional::stream)
            .map(directory -> directory.resolve(OperatorToken.FILE))
            .filter(Files::isReadable)
            .findFirst()
        : Optional.empty();
  }

  /**
   * Returns the token, or an empty string if there is none.
   *
   * @throws UserFailure if the file is unusable
   */
  public static String token(Address node, Map<String, String> variables) {
    try {
      return file(node, variables).map(file -> TokenFile.read(file.toString())).orElse("");
    } catch (IllegalArgumentException e) {
      throw new UserFailure(TokenFile.VARIABLE + ": " + e.getMessage(), e);
    }
  }

  /** The local operator token grants everything, so it is sent only to this machine. */
  private static boolean isHere(Address node) {
    try {
      return InetAddress.getByName(node.host()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  private static Optional<Path> data(Map<String, String> variables) {
    try {
      String chosen = Variables.text(variables, "MISO_DATA_DIR");
      String name = Variables.text(variables, "MISO_NODE_NAME");
      return Optional.of(
          chosen.isEmpty()
              ? UsualDirectory.of(name.isEmpty() ? HostName.own() : name, variables)
              : Path.of(chosen));
    } catch (InvalidSettingsException | InvalidPathException e) {
      return Optional.empty();
    }
  }
}

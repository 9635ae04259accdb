package io.miso.bench.writers;

import io.miso.bench.comparison.Directories;
import io.miso.node.security.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The files of a secured cluster.
 *
 * @param directory the security directory, which all nodes share
 * @param token the file with the token of {@link Client#FUNCTION}
 */
record Certificates(Path directory, Path token) {
  static Certificates create() throws IOException {
    Path home = Directories.create();
    Authority authority = Authority.create(home, "miso");
    Path token = home.resolve("token");
    Authority.write(token, authority.function(Client.FUNCTION, List.of(), List.of(), null));
    return new Certificates(authority.node("writer"), token);
  }

  Map<String, String> nodeVariables(int peerPort) {
    return Map.of(
        "MISO_SECURITY_DIR",
        directory.toString(),
        "MISO_PEER_HOST",
        "127.0.0.1",
        "MISO_PEER_PORT",
        Integer.toString(peerPort));
  }
}

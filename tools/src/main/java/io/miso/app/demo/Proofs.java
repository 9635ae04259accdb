package io.miso.app.demo;

import io.miso.app.terminal.UserFailure;
import io.miso.node.security.Authority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Certificates and tokens for one run, made as {@code miso ca} makes them. */
record Proofs(Path directory, Authority authority) {
  /** A CA with the token of the demo's function, and that of an operator. */
  static Proofs create(Path directory) {
    try {
      Authority authority = Authority.create(directory, "demo");
      Proofs proofs = new Proofs(directory, authority);
      Authority.write(
          proofs.token(AllReduce.FUNCTION),
          authority.function(AllReduce.FUNCTION, List.of(), List.of(), null));
      Authority.write(
          proofs.ofOperator(), authority.function("operator", List.of(), List.of("*"), null));
      return proofs;
    } catch (IOException e) {
      throw new UserFailure("cannot create certificates: " + e.getMessage(), e);
    }
  }

  private Path token(String name) {
    return directory.resolve(name + ".token");
  }

  Path ofOperator() {
    return token("operator");
  }

  /** Creates a certificate for a node, and returns the node's variables. */
  Map<String, String> ofNode(String name) {
    try {
      return Map.of(
          "MISO_SECURITY_DIR",
          authority.node(name).toString(),
          "MISO_PEER_HOST",
          "127.0.0.1",
          "MISO_PEER_PORT",
          "0");
    } catch (IOException e) {
      throw new UserFailure("cannot create a certificate for " + name + ": " + e.getMessage(), e);
    }
  }

  Map<String, String> ofFunction() {
    return Map.of("MISO_TOKEN_FILE", token(AllReduce.FUNCTION).toString());
  }
}

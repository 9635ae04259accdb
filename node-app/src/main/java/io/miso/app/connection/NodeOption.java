package io.miso.app.connection;

import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --node} option, which selects the gRPC address of the node that a command uses. */
public final class NodeOption {
  private static final int USUAL_PORT = 5001;
  private static final String HOST = "MISO_HOST_IP";
  private static final String PORT = "MISO_HOST_PORT";

  @Option(
      names = {"-n", "--node"},
      paramLabel = "HOST:PORT",
      description =
          "gRPC address of the node. Default: MISO_HOST_IP and MISO_HOST_PORT, or 127.0.0.1:5001.")
  private @Nullable String node;

  /**
   * Returns the address from the option, else from the environment, else that of the local node.
   *
   * @throws UserFailure if it is not a valid address
   */
  public Address address() {
    return address(node, System.getenv());
  }

  /** Returns true if the option or the environment names an address. */
  public boolean isGiven() {
    Map<String, String> variables = System.getenv();
    return node != null
        || !Variables.text(variables, HOST).isEmpty()
        || !Variables.text(variables, PORT).isEmpty();
  }

  public static Address address(@Nullable String option, Map<String, String> variables) {
    try {
      if (option != null) {
        return Address.parse(option, USUAL_PORT);
      }
      String host = Variables.text(variables, HOST);
      String port = Variables.text(variables, PORT);
      return new Address(
          host.isEmpty() ? "127.0.0.1" : Address.host(host),
          port.isEmpty() ? USUAL_PORT : Address.port(port));
    } catch (IllegalArgumentException e) {
      throw new UserFailure(
          "the node address must be host:port (--node, or MISO_HOST_IP and MISO_HOST_PORT): "
              + e.getMessage(),
          e);
    }
  }
}

package io.miso.app.doctor;

import io.miso.app.connection.NodeOption;
import io.miso.app.terminal.JsonLine;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code miso doctor}: finds common problems and suggests fixes. */
@Command(
    name = "doctor",
    description = {
      "Check for common problems. Prints one line per check, with a suggested fix.",
      "Examines the node, its peers, the seeds in MISO_SEEDS and this machine, and changes nothing. Run it as the node's user, with the node's environment variables. For this command, MISO_GRPC_HOST and MISO_GRPC_PORT replace the default address 127.0.0.1:5001.",
      "Exits with 1 if it finds a fault. See docs/troubleshooting.md."
    })
public final class DoctorCommand implements Callable<Integer> {
  @Mixin
  private NodeOption node = new NodeOption();

  @Option(names = "--json", description = "Print the findings as one JSON object.")
  private boolean isJson;

  @Override
  public Integer call() {
    Address address =
        node.isGiven() ? node.address() : ofOwnNode(System.getenv()).orElseGet(node::address);
    try {
      List<Finding> findings = new Examination(address, System.getenv()).findings();
      if (isJson) {
        System.out.println(json(address, findings));
      } else {
        findings.forEach(finding -> System.out.println(Printable.of(finding.line())));
      }
      return findings.stream().anyMatch(Finding::isFault) ? 1 : 0;
    } catch (IOException e) {
      throw new UserFailure("cannot list the network interfaces of this machine: " + e, e);
    }
  }

  /** Returns the address of a node that runs with these variables, unless they are invalid or it picks a free port. */
  static Optional<Address> ofOwnNode(Map<String, String> variables) {
    return VariableCheck.of(variables)
        .settings()
        .filter(settings -> settings.grpcPort() != 0)
        .map(settings -> new Address(
            isWildcard(settings.grpcHost()) ? "127.0.0.1" : settings.grpcHost(),
            settings.grpcPort()));
  }

  private static boolean isWildcard(String host) {
    try {
      return InetAddress.getByName(host).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      // The examination reports the name.
      return false;
    }
  }

  static String json(Address address, List<Finding> findings) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("node", address.toString());
    all.put("healthy", findings.stream().noneMatch(Finding::isFault));
    all.put("findings", findings.stream().map(Finding::members).toList());
    return JsonLine.of(all);
  }
}

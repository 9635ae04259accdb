package io.miso.app.doctor;

import io.miso.surroundings.Variables;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks whether proxy variables send gRPC libraries to a proxy instead of the node. Nodes and
 * MISO's SDKs ignore those variables.
 */
final class ProxyCheck {
  private static final Finding.Check CHECK = new Finding.Check("proxy");
  private static final List<String> PROXIES =
      List.of("grpc_proxy", "https_proxy", "http_proxy", "HTTPS_PROXY", "HTTP_PROXY");
  private static final List<String> EXCEPTIONS = List.of("no_grpc_proxy", "no_proxy", "NO_PROXY");

  private ProxyCheck() {}

  static Finding of(String host, Map<String, String> variables) {
    // Only the names are reported, because the values may contain passwords.
    List<String> set = PROXIES.stream()
        .filter(name -> !Variables.text(variables, name).isEmpty())
        .toList();
    if (set.isEmpty()) {
      return CHECK.ok("no proxy variable is set");
    }
    String names = String.join(", ", set);
    boolean isExcepted = EXCEPTIONS.stream()
        .flatMap(name -> Arrays.stream(Variables.text(variables, name).split(",")))
        .map(String::strip)
        .anyMatch(exception -> covers(exception, host));
    return isExcepted
        ? CHECK.ok(names + " is set, and no_proxy excludes " + host)
        : CHECK.warning(
            names + " is set: gRPC libraries and grpcurl use that proxy to reach " + host
                + " (nodes and MISO's SDKs do not)",
            "add " + host + " to no_proxy");
  }

  private static boolean covers(String exception, String host) {
    String name = exception.toLowerCase(Locale.ROOT);
    String suffix = name.startsWith(".") ? name : "." + name;
    return !name.isEmpty()
        && (name.equals("*") || ("." + host.toLowerCase(Locale.ROOT)).endsWith(suffix));
  }
}

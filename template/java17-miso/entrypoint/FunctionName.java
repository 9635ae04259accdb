package io.miso.openfaas;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Determines the function's name. Instances with the same name share their state. */
final class FunctionName {

  private static final List<String> VARIABLES =
      List.of("MISO_FUNCTION_NAME", "OPENFAAS_NAME", "K_SERVICE");

  /** A pod of a Deployment: the Deployment's name, a template hash, and five random characters. */
  private static final Pattern POD = Pattern.compile("(.+)-[a-z0-9]+-[a-z0-9]{5}");

  /** Kubernetes truncates pod names to this length, so a name this long may be incomplete. */
  private static final int LONGEST_POD = 63;

  private static final Pattern CONTAINER = Pattern.compile("[0-9a-f]{12}");

  private FunctionName() {}

  /** Returns the name from a variable, or else from the host name: the pod's name on Kubernetes, the function's name on faasd. */
  static String of(Map<String, String> environment, String host) {
    for (String variable : VARIABLES) {
      String name = environment.getOrDefault(variable, "");
      if (!name.isBlank()) {
        return name;
      }
    }
    if (!environment.containsKey("KUBERNETES_SERVICE_HOST")) {
      if (!CONTAINER.matcher(host).matches()) {
        return host;
      }
    } else if (host.length() < LONGEST_POD) {
      Matcher pod = POD.matcher(host);
      if (pod.matches()) {
        return pod.group(1);
      }
    }
    throw new IllegalArgumentException("cannot derive the function's name from the host name '"
        + host + "'; set MISO_FUNCTION_NAME");
  }
}

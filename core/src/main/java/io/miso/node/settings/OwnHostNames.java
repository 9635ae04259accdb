package io.miso.node.settings;

import io.miso.surroundings.HostName;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The host names that HTTP clients may use for this node. Rejecting all others prevents DNS rebinding. */
public final class OwnHostNames {
  private final Set<String> names;

  /** Collects the names. This may wait for a DNS lookup of the machine's name. */
  public OwnHostNames(NodeSettings settings) {
    names = Stream.concat(
            settings.console().names().stream(),
            Stream.of("localhost", HostName.own(), settings.advertisedHost()))
        .map(OwnHostNames::normalized)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Ignores case and a final dot. */
  public boolean contains(String name) {
    return names.contains(normalized(name));
  }

  private static String normalized(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }
}

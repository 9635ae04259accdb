package io.miso.testing.operator;

import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SitePermit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings that the nodes of a site have in common. Each prefix applies to both Redis keys and object ids.
 *
 * @param writable the prefixes that a shop shares with its parent
 * @param readOnly the prefixes that a shop only receives
 */
record Site(String name, List<String> writable, List<String> readOnly) {
  /** The site of the hubs, and of a mesh. */
  static final Site ROOT = new Site("cloud", List.of(), List.of());

  static Site shop(String name, String... writable) {
    return new Site(name, List.of(writable), List.of());
  }

  boolean isRoot() {
    return equals(ROOT);
  }

  List<String> prefixes() {
    return Stream.concat(writable.stream(), readOnly.stream()).toList();
  }

  Site with(String prefix) {
    return new Site(name, Stream.concat(writable.stream(), Stream.of(prefix)).toList(), readOnly);
  }

  Site without(String prefix) {
    return new Site(
        name, writable.stream().filter(each -> !each.equals(prefix)).toList(), readOnly);
  }

  /** Returns the limits of the site's certificate. Only a site with read-only prefixes needs one. */
  Optional<SitePermit> permit() {
    return readOnly.isEmpty()
        ? Optional.empty()
        : Optional.of(new SitePermit(
            name, "", new Grant(Set.of(), keysAndObjects(readOnly), keysAndObjects(writable))));
  }

  private static Prefixes keysAndObjects(List<String> prefixes) {
    return Prefixes.checked(prefixes).union(Prefixes.ofKeys(prefixes));
  }
}

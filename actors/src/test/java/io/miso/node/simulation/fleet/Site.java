package io.miso.node.simulation.fleet;

import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import io.miso.node.site.SitePermit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A site in the plan of a fleet. The checks take from it who may have which object. */
final class Site {
  final String name;
  final @Nullable Site parent;
  final Grant grant;
  final int size;

  /** The first so many nodes have uplinks. */
  final int gateways;

  final Limit limit;
  final List<Site> children = new ArrayList<>();
  final List<Machine> machines = new ArrayList<>();

  /** The source of a site's grant. */
  enum Limit {
    PREFIXES,
    /** The site asks for all objects. */
    CERTIFICATE,
    BOTH
  }

  private Site(
      String name, @Nullable Site parent, Grant grant, int size, int gateways, Limit limit) {
    this.name = name;
    this.parent = parent;
    this.grant = grant;
    this.size = size;
    this.gateways = gateways;
    this.limit = limit;
  }

  static Site cloud(int hubs) {
    return new Site("cloud", null, Grant.ALL, hubs, 0, Limit.PREFIXES);
  }

  Site addChild(String name, Grant grant, int size, int gateways, Limit limit) {
    Site child = new Site(name, this, grant, size, gateways, limit);
    children.add(child);
    return child;
  }

  /** Returns the prefix of the objects that only this site and its ancestors have. */
  String prefix() {
    return parent == null ? "" : parent.prefix() + name + "/";
  }

  List<Seed> addresses() {
    return machines.stream().map(machine -> machine.address).toList();
  }

  Optional<SitePermit> permit(Layout layout) {
    return parent == null || limit == Limit.PREFIXES
        ? Optional.empty()
        : Optional.of(
            new SitePermit(name, parent.parent == null ? "" : parent.name, layout.grant(grant)));
  }

  /** Returns this site and all below it, parents first. */
  List<Site> subtree() {
    List<Site> all = new ArrayList<>(List.of(this));
    children.forEach(child -> all.addAll(child.subtree()));
    return all;
  }

  @Override
  public String toString() {
    return name;
  }
}

package io.miso.testing.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The shapes of the fleets that the operator runs. */
enum Topology {
  MESH_OF_THREE(3, 0),
  ONE_HUB(1, 2),
  MESH_OF_TWO(2, 0),
  TWO_HUBS(2, 3);

  /** The prefix that all sites write, and that the operator removes from shops. */
  static final String SHARED = "shared:";

  private static final String READ_ONLY = "catalog:";
  private static final List<String> SHOPS = List.of("north", "south");

  private final int rootNodes;
  private final int shopNodes;

  Topology(int rootNodes, int shopNodes) {
    this.rootNodes = rootNodes;
    this.shopNodes = shopNodes;
  }

  static Topology of(long seed) {
    return values()[Math.floorMod(seed, values().length)];
  }

  boolean hasShops() {
    return shopNodes > 0;
  }

  /** A single node would need {@code --force}. */
  boolean hasPrimary() {
    return rootNodes > 1;
  }

  void start(Fleet fleet) {
    for (int node = 0; node < rootNodes; node++) {
      fleet.start(Site.ROOT);
    }
    for (int node = 0; node < shopNodes; node++) {
      String shop = SHOPS.get(node % SHOPS.size());
      fleet.start(new Site(shop, List.of(SHARED, shop + ":"), List.of(READ_ONLY)));
    }
    fleet.replicate();
  }

  List<Scope> scopes() {
    Set<String> root = Set.of(Site.ROOT.name());
    Set<String> all = Stream.concat(root.stream(), SHOPS.stream()).collect(Collectors.toSet());
    List<Scope> scopes = new ArrayList<>(List.of(new Scope(Fleet.FUNCTION, SHARED, all, all)));
    if (hasPrimary()) {
      scopes.add(new Scope(Fleet.JOBS, "jobs:", root, root));
    }
    if (hasShops()) {
      scopes.add(new Scope(Fleet.FUNCTION, READ_ONLY, all, root));
      for (String shop : SHOPS) {
        Set<String> both = Set.of(Site.ROOT.name(), shop);
        scopes.add(new Scope(Fleet.FUNCTION, shop + ":", both, both));
        scopes.add(new Scope(Fleet.FUNCTION, "only-" + shop + ":", Set.of(shop), Set.of(shop)));
      }
    }
    return scopes;
  }
}

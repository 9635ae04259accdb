package io.miso.node.simulation.fleet;

import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Plans a fleet: a cloud, regions, and shops below either. */
final class RandomTree {
  /** Most sites have these objects, and some of them may only read. */
  static final List<String> SHARED = List.of("catalog/", "shared/");

  private static final int MAX_NODES = 5;

  private RandomTree() {}

  /**
   * Returns the cloud.
   *
   * @param sites the number of sites below it
   * @param nodes the number of their nodes; at most five per site
   */
  static Site of(Random random, int sites, int nodes) {
    boolean hasCertificates = random.nextInt(3) > 0;
    Site cloud = Site.cloud(2 + random.nextInt(2));
    List<Site> regions = new ArrayList<>();
    int regionCount = random.nextInt(2) + sites / 20;
    int[] sizes = sizes(random, sites, nodes);
    for (int i = 0; i < sites; i++) {
      boolean isRegion = i < regionCount;
      Site parent = isRegion || regions.isEmpty() || random.nextBoolean()
          ? cloud
          : regions.get(random.nextInt(regions.size()));
      String name = (isRegion ? "region" : "shop") + i;
      Site.Limit limit = !hasCertificates
          ? Site.Limit.PREFIXES
          : random.nextBoolean() ? Site.Limit.CERTIFICATE : Site.Limit.BOTH;
      Grant grant = grant(random, parent, name, hasCertificates);
      Site site = parent.addChild(name, grant, sizes[i], 1 + random.nextInt(sizes[i]), limit);
      if (isRegion) {
        regions.add(site);
      }
    }
    return cloud;
  }

  private static int[] sizes(Random random, int sites, int nodes) {
    int[] sizes = new int[sites];
    Arrays.fill(sizes, 1);
    for (int left = nodes - sites; left > 0; ) {
      int site = random.nextInt(sites);
      int more = Math.min(Math.min(left, MAX_NODES - sizes[site]), 1 + random.nextInt(3));
      sizes[site] += more;
      left -= more;
    }
    return sizes;
  }

  /** A site gets no more than its parent has. */
  private static Grant grant(Random random, Site parent, String name, boolean mayBeReadOnly) {
    List<String> readable = new ArrayList<>();
    List<String> writable = new ArrayList<>(List.of(parent.prefix() + name + "/"));
    for (String prefix : SHARED) {
      if (parent.grant.readable().matches(prefix) && random.nextInt(6) > 0) {
        boolean isReadOnly =
            !parent.grant.writable().matches(prefix) || (mayBeReadOnly && random.nextInt(3) == 0);
        (isReadOnly ? readable : writable).add(prefix);
      }
    }
    return new Grant(Set.of(), new Prefixes(readable), new Prefixes(writable));
  }
}

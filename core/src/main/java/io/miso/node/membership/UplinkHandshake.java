package io.miso.node.membership;

import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SiteGrant;
import io.miso.grpc.replication.v1.Uplink;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import io.miso.node.site.SitePermit;
import io.miso.node.site.UplinkTerms;
import java.util.Optional;
import java.util.function.Function;

/** Builds and validates the first frames of an uplink, and derives its grant from the child's request and certificate. Performs no I/O. */
record UplinkHandshake(Handshake handshake, NodeSettings.Site site) {

  /**
   * Returns the child's Hello.
   *
   * @param isNew true if this site has never reached a parent
   */
  PeerFrame request(Seed own, boolean isNew) {
    Uplink terms = site.terms().encode(Grant.of(site.prefixes()));
    return hello(own, terms.toBuilder().setIsNew(isNew).build());
  }

  /** Returns the parent's Hello. The child keeps the address that it dialled, so the parent's own need not be looked up. */
  PeerFrame acceptance(SiteLink link) {
    return hello(new Seed("uplink", 1), link.terms().encode(link.grant()));
  }

  private PeerFrame hello(Seed own, Uplink uplink) {
    PeerFrame.Builder frame = handshake.hello(own, 0).toBuilder();
    frame
        .getHelloBuilder()
        .setProtocolVersion(Handshake.UPLINK_PROTOCOL_VERSION)
        .setUplink(uplink);
    return frame.build();
  }

  /**
   * Judges a child's Hello.
   *
   * @param theirs the limits in its certificate
   * @param own the limits in this node's certificate
   * @param parent the name of this site's parent, if it is known
   */
  Verdict judgeChild(
      PeerFrame first,
      Optional<SitePermit> theirs,
      Optional<SitePermit> own,
      Optional<String> parent) {
    return judge(first, hello -> {
      String name = hello.getSite();
      require(SiteNames.isValid(name), "the name of its site must be " + SiteNames.RULE);
      require(
          !name.equals(site.name()) && !parent.equals(Optional.of(name)),
          SiteNames.describe(name)
              + " cannot be its own descendant; MISO_UPLINKS must name nodes of the parent site");
      theirs.ifPresent(permit -> {
        require(
            permit.site().equals(name),
            "the child's certificate is for " + SiteNames.describe(permit.site()) + ", not "
                + SiteNames.describe(name));
        require(
            own.isEmpty() || own.get().site().equals(permit.parent()),
            "the child's certificate does not name " + SiteNames.describe(site.name())
                + " as its parent");
      });
      SiteGrant asked = hello.getUplink().getGrant();
      Prefixes wanted = Prefixes.checked(asked.getReadableList(), asked.getReadableKeysList());
      Grant grant = theirs.map(SitePermit::grant).orElse(Grant.ALL).within(wanted);
      return new SiteLink(false, name, grant, UplinkTerms.of(hello.getUplink()));
    });
  }

  /** Like {@link #judgeChild}, for the parent's Hello at the dialled address. */
  Verdict judgeParent(
      PeerFrame first, Seed dialled, Optional<SitePermit> theirs, Optional<SitePermit> own) {
    PeerFrame.Builder addressed = first.toBuilder();
    if (first.hasHello()) {
      addressed.getHelloBuilder().setHost(dialled.host()).setPort(dialled.port());
    }
    return judge(addressed.build(), hello -> {
      require(
          hello.getSite().isEmpty() || SiteNames.isValid(hello.getSite()),
          "the name of its site must be " + SiteNames.RULE);
      theirs.ifPresent(permit -> require(
          own.map(SitePermit::parent).equals(Optional.of(permit.site())),
          "its certificate is for " + SiteNames.describe(permit.site())
              + ", which this node's certificate does not name as its parent"));
      Grant grant = Grant.of(hello.getUplink().getGrant()).within(site.prefixes());
      return new SiteLink(true, hello.getSite(), grant, site.terms());
    });
  }

  private Verdict judge(PeerFrame first, Function<Hello, SiteLink> rules) {
    Verdict verdict = handshake.judge(first, Handshake.UPLINK_PROTOCOL_VERSION);
    if (!(verdict instanceof Verdict.Accepted accepted)) {
      return verdict;
    }
    try {
      return new Verdict.Accepted(
          accepted.identity().across(rules.apply(first.getHello())), 0, accepted.process());
    } catch (IllegalArgumentException violation) {
      return Handshake.otherSite(first.getHello(), String.valueOf(violation.getMessage()));
    }
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new IllegalArgumentException(violation);
    }
  }
}

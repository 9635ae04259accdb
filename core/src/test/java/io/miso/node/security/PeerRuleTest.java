package io.miso.node.security;

import static io.miso.node.security.TestCertificate.CA;
import static io.miso.node.security.TestCertificate.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which certificate chains of other CAs a node accepts. */
class PeerRuleTest {
  private static final Instant NOW = Instant.parse("2030-06-01T13:14:15.678Z");
  private static final byte[] NAME = names("spiffe://edge/miso-node");

  @TempDir
  Path directory;

  private TestCertificate root;
  private TestCertificate intermediate;
  private TestCertificate peer;

  @BeforeEach
  void createOwnFiles() throws Exception {
    root = TestCertificate.root("root", 2020, 2050);
    intermediate = root.sign("intermediate", 2020, 2040, CA);
    peer = intermediate.sign("peer", 2025, 2035, NAME);
    write("ca.crt", root.pem());
    becomeOwn(root.sign("own", 2025, 2035, NAME));
  }

  private void becomeOwn(TestCertificate own) throws Exception {
    write("tls.crt", own.pem());
    Files.deleteIfExists(directory.resolve("tls.key"));
    PrivateFile.create(
        directory.resolve("tls.key"),
        PemFile.write("PRIVATE KEY", own.keys().getPrivate().getEncoded()));
  }

  private void write(String name, String text) throws Exception {
    Files.createDirectories(directory.resolve(name).getParent());
    Files.writeString(directory.resolve(name), text);
  }

  private void check(Instant now, TestCertificate... presented) throws CertificateException {
    new PeerRule(Credentials.read(directory, false, now))
        .check(Stream.of(presented).map(TestCertificate::certificate).toList(), now);
  }

  @Test
  void chain_isAcceptedInAnyOrder_andWithUnrelatedCertificates() throws Exception {
    TestCertificate expired = TestCertificate.root("old root", 2000, 2010);
    check(NOW, peer, intermediate);
    check(NOW, peer, root, expired, intermediate, intermediate);
    assertThatThrownBy(() -> check(NOW, peer)).hasMessageContaining("is not signed by a CA");
  }

  @Test
  void certificateSignedByANode_orByAnImpostorOfTheCa_isRejected() throws Exception {
    TestCertificate forged = peer.sign("forged", 2025, 2035, NAME);
    assertThatThrownBy(() -> check(NOW, forged, peer, intermediate))
        .hasMessageContaining("not a CA certificate");
    TestCertificate impostor = TestCertificate.root("root", 2020, 2050);
    TestCertificate ofImpostor = impostor.sign("peer", 2025, 2035, NAME);
    assertThatThrownBy(() -> check(NOW, ofImpostor, impostor))
        .hasMessageContaining("is not signed by a CA");
  }

  @Test
  void certificateForAnotherPurpose_isRejected() throws Exception {
    TestCertificate signer = root.sign("signer", 2025, 2035, NAME, TestCertificate.CODE_SIGNING);
    assertThatThrownBy(() -> check(NOW, signer)).hasMessageContaining("is not for TLS");
  }

  @Test
  void chainThatIsNotValidYet_isAccepted() throws Exception {
    check(Instant.EPOCH, peer, intermediate);
  }

  @Test
  void expiredCertificateAnywhereOnThePath_isRejectedWithTheCurrentTime() throws Exception {
    TestCertificate oldIntermediate = root.sign("old intermediate", 2020, 2030, CA);
    TestCertificate one = oldIntermediate.sign("one", 2025, 2035, NAME);
    assertThatThrownBy(() -> check(NOW, one, oldIntermediate))
        .hasMessageContaining("CN=old intermediate")
        .hasMessageEndingWith(
            "expired at 2030-01-01T00:00:00Z; this node's clock reads 2030-06-01T13:14:15Z");

    TestCertificate oldRoot = TestCertificate.root("old root", 2020, 2030);
    write("ca.crt", root.pem() + oldRoot.pem());
    TestCertificate other = oldRoot.sign("other", 2025, 2035, NAME);
    assertThatThrownBy(() -> check(NOW, other)).hasMessageContainingAll("CN=old root", "expired");
  }

  @Test
  void nodeWhoseCaHasExpired_starts_andReportsThatExpiry() throws Exception {
    TestCertificate oldRoot = TestCertificate.root("old root", 2020, 2030);
    write("ca.crt", oldRoot.pem());
    becomeOwn(oldRoot.sign("own", 2025, 2035, NAME));

    assertThat(new SecurityFiles(directory, false, () -> NOW).ends())
        .isEqualTo("2030-01-01T00:00:00Z");
  }

  @Test
  void revokingAnyCertificateOfAChain_rejectsThePeer() throws Exception {
    TestCertificate otherRoot = TestCertificate.root("other root", 2020, 2050);
    TestCertificate middle = otherRoot.sign("middle", 2020, 2040, CA);
    TestCertificate leaf = middle.sign("leaf", 2025, 2035, NAME);
    for (String trusted : List.of(otherRoot.pem(), otherRoot.pem() + middle.pem())) {
      write("ca.crt", root.pem() + trusted);
      for (TestCertificate revoked : List.of(leaf, middle, otherRoot)) {
        write("revoked", revoked.serial());
        assertThatThrownBy(() -> check(NOW, leaf, middle))
            .hasMessageContaining("(serial " + revoked.serial() + ") is revoked")
            .hasMessageEndingWith(revoked.equals(leaf) ? "revoked" : "a new serial number");
        check(NOW, peer, intermediate);
      }
    }
  }

  @Test
  void renewedIntermediate_replacesATrustedOneThatExpiredOrIsRevoked() throws Exception {
    TestCertificate expired = root.reissue(intermediate, 2020, 2030);
    write("ca.crt", root.pem() + expired.pem());
    check(NOW, peer, intermediate);
    assertThatThrownBy(() -> check(NOW, peer)).hasMessageContaining("expired");

    TestCertificate revoked = root.reissue(intermediate, 2020, 2045);
    write("ca.crt", root.pem() + revoked.pem());
    write("revoked", revoked.serial());
    check(NOW, peer, intermediate);
    assertThatThrownBy(() -> check(NOW, peer, revoked)).hasMessageContaining("is revoked");
  }

  @Test
  void certificateThatNamesTheSerialOfItsCa_isAccepted_afterThatCaWasReissued() throws Exception {
    write("ca.crt", root.pem() + root.reissue(root, 2030, 2060).pem());

    check(NOW, root.sign("pinned", 2025, 2035, NAME, root.authorityKeyIdentifier()));
  }

  @Test
  void revocationFiles_areMerged() throws Exception {
    List<String> files = List.of("revoked", "revoked.txt", "revoked.d/chart");
    for (String listing : files) {
      for (String file : files) {
        write(file, file.equals(listing) ? peer.serial() : "abc");
      }
      assertThatThrownBy(() -> check(NOW, peer, intermediate)).hasMessageContaining("is revoked");
    }
  }

  @Test
  void twoCasWithOneName_areBothTrusted() throws Exception {
    TestCertificate next = TestCertificate.root("root", 2030, 2060);
    write("ca.d/next.crt", next.pem());

    check(NOW, next.sign("renewed", 2030, 2035, NAME));
    check(NOW, peer, intermediate);
  }

  @Test
  void siteCertificate_isAcceptedOnlyInItsCluster_inBothDirections() throws Exception {
    TestCertificate shop = root.sign("shop", 2025, 2035, names("miso-site://edge/shop?write=a/"));
    TestCertificate ship = root.sign("ship", 2025, 2035, names("miso-site://edge/ship?write=a/"));
    TestCertificate foreign = root.sign("x", 2025, 2035, names("miso-site://other/shop?write=a/"));
    check(NOW, shop);
    assertThatThrownBy(() -> check(NOW, foreign)).hasMessageContaining("is for another cluster");

    becomeOwn(shop);
    check(NOW, peer, intermediate);
    check(NOW, ship);
    check(NOW, root.sign("by DNS name", 2025, 2035, names("EDGE")));
    for (TestCertificate stranger :
        List.of(foreign, root.sign("y", 2025, 2035, names("spiffe://edge/web-server")))) {
      assertThatThrownBy(() -> check(NOW, stranger)).hasMessageContaining("is for another cluster");
    }
    write("revoked", ship.serial());
    assertThatThrownBy(() -> check(NOW, ship)).hasMessageContaining("is revoked");
  }

  @Test
  void malformedSiteCertificate_isRejected_andStopsItsOwnNode() throws Exception {
    String valid = "miso-site://edge/shop?write=a/";
    for (TestCertificate malformed : List.of(
        root.sign("typo", 2025, 2035, names(valid + "&functions=f")),
        root.sign("two", 2025, 2035, names(valid, "miso-site://edge/ship?write=b/")),
        root.sign("also a node", 2025, 2035, names(valid, "spiffe://edge/miso-node")),
        root.sign("capitals", 2025, 2035, names("MISO-SITE://edge/a", "spiffe://edge/miso-node")),
        root.sign("also a CA", 2025, 2035, names(valid), CA))) {
      becomeOwn(root.sign("own", 2025, 2035, NAME));
      assertThatThrownBy(() -> check(NOW, malformed))
          .isInstanceOf(CertificateException.class)
          .hasMessageContaining("site");
      becomeOwn(malformed);
      assertThatThrownBy(() -> Credentials.read(directory, false, NOW))
          .hasMessageContainingAll("tls.crt", "site");
    }
  }

  @Test
  void certificateSignedByASite_isRejected_evenIfThatIsACa() throws Exception {
    TestCertificate site =
        root.sign("shop", 2025, 2035, names("miso-site://edge/shop?write=a/"), CA);

    assertThatThrownBy(() -> check(NOW, site.sign("forged", 2025, 2035, NAME), site))
        .hasMessageContaining("must not be a CA");
  }

  @Test
  void renewedCertificate_makesPeersAuthenticateAgain_onlyIfItsPermitChanged() throws Exception {
    SecurityFiles files =
        new SecurityFiles(root.site(directory, "shop?write=a/"), false, () -> NOW);

    root.site(directory, "shop?write=a/");
    assertThat(files.reread()).isFalse();
    root.site(directory, "shop?write=b/");
    assertThat(files.reread()).isTrue();
    assertThat(files.permit().orElseThrow().grant().writable().list()).containsExactly("b/");
  }

  @Test
  void anySharedName_isEnough() throws Exception {
    becomeOwn(root.sign("own", 2025, 2035, names("a.example", "reports", "spiffe://a/1", "urn:x")));

    check(NOW, root.sign("b", 2025, 2035, names("b.example", "REPORTS")));
    check(NOW, root.sign("c", 2025, 2035, names("spiffe://c/1", "urn:x")));
    TestCertificate stranger = root.sign("d", 2025, 2035, names("d.example", "spiffe://a/2"));
    assertThatThrownBy(() -> check(NOW, stranger)).hasMessageContaining("shares no name");
  }
}

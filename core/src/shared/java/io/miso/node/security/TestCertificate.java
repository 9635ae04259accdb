package io.miso.node.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Year;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Issues certificates in-process. The JDK has no API for it, and keytool needs a JVM for each. */
record TestCertificate(X509Certificate certificate, KeyPair keys) {
  static final byte[] CA = extension("551d13", sequence(der(1, new byte[] {-1})));
  static final byte[] CODE_SIGNING = extension("551d25", sequence(oid("2b06010505070303")));

  private static final byte[] ECDSA_SHA256 = sequence(oid("2a8648ce3d040302"));
  private static final AtomicLong SERIALS = new AtomicLong(0x1122334455L);

  static TestCertificate root(String name, int from, int until) throws GeneralSecurityException {
    return issue(null, name, from, until, CA);
  }

  /** Returns a CA that names its cluster, as those of {@link Authority} do. */
  static TestCertificate authorityOf(String cluster) throws GeneralSecurityException {
    return issue(null, cluster + " CA", 2020, 2300, CA, names("spiffe://" + cluster));
  }

  /** Signs a certificate that is valid from the start of one year to the start of another. */
  TestCertificate sign(String name, int from, int until, byte[]... extensions)
      throws GeneralSecurityException {
    return issue(this, name, from, until, extensions);
  }

  /** Returns a subjectAltName extension. A name with a colon is a URI. */
  static byte[] names(String... names) {
    return extension(
        "551d11",
        sequence(Arrays.stream(names)
            .map(name -> der(name.contains(":") ? 0x86 : 0x82, name.getBytes(US_ASCII)))
            .toArray(byte[][]::new)));
  }

  /** Signs a node's certificate and writes a security directory for it. */
  Path node(Path directory, int from, int until) throws GeneralSecurityException, IOException {
    return write(directory, from, until, "spiffe://edge/miso-node");
  }

  /** Like {@link #node}, for a node of another cluster. */
  Path nodeOf(String cluster, Path directory) throws GeneralSecurityException, IOException {
    return write(directory, 2020, 2200, "spiffe://" + cluster + "/miso-node");
  }

  /** Like {@link #node}, for a site of the same cluster. The permit is the end of its URI, such as {@code shop?write=a/}. */
  Path site(Path directory, String permit) throws GeneralSecurityException, IOException {
    return write(directory, 2020, 2200, "miso-site://edge/" + permit);
  }

  private Path write(Path directory, int from, int until, String name)
      throws GeneralSecurityException, IOException {
    TestCertificate node = sign(directory.getFileName().toString(), from, until, names(name));
    Files.createDirectories(directory);
    Files.deleteIfExists(directory.resolve("tls.key"));
    Files.writeString(directory.resolve("ca.crt"), pem());
    Files.writeString(directory.resolve("tls.crt"), node.pem());
    PrivateFile.create(
        directory.resolve("tls.key"),
        PemFile.write("PRIVATE KEY", node.keys.getPrivate().getEncoded()));
    KeyPair tokens = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    Files.writeString(
        directory.resolve("functions.pem"),
        PemFile.write("PUBLIC KEY", tokens.getPublic().getEncoded()));
    return directory;
  }

  /** Signs a new certificate for a CA's name and key. */
  TestCertificate reissue(TestCertificate authority, int from, int until)
      throws GeneralSecurityException {
    return issue(
        this, authority.certificate.getSubjectX500Principal(), authority.keys, from, until, CA);
  }

  /** Returns the extension by which a certificate names this one as its issuer, by serial number. */
  byte[] authorityKeyIdentifier() {
    return extension(
        "551d23",
        sequence(
            der(0xa1, der(0xa4, certificate.getIssuerX500Principal().getEncoded())),
            der(0x82, certificate.getSerialNumber().toByteArray())));
  }

  String serial() {
    return certificate.getSerialNumber().toString(16);
  }

  String pem() throws GeneralSecurityException {
    return PemFile.write("CERTIFICATE", certificate.getEncoded());
  }

  private static TestCertificate issue(
      @Nullable TestCertificate issuer, String name, int from, int until, byte[]... extensions)
      throws GeneralSecurityException {
    KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    return issue(issuer, new X500Principal("CN=" + name), keys, from, until, extensions);
  }

  private static TestCertificate issue(
      @Nullable TestCertificate issuer,
      X500Principal subject,
      KeyPair keys,
      int from,
      int until,
      byte[]... extensions)
      throws GeneralSecurityException {
    byte[] content = sequence(
        der(0xa0, der(2, new byte[] {2})),
        der(2, BigInteger.valueOf(SERIALS.incrementAndGet()).toByteArray()),
        ECDSA_SHA256,
        (issuer == null ? subject : issuer.certificate.getSubjectX500Principal()).getEncoded(),
        sequence(time(from), time(until)),
        subject.getEncoded(),
        keys.getPublic().getEncoded(),
        der(0xa3, sequence(extensions)));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign((issuer == null ? keys : issuer.keys).getPrivate());
    signature.update(content);
    byte[] signed = sequence(content, ECDSA_SHA256, der(3, new byte[1], signature.sign()));
    return new TestCertificate(
        (X509Certificate) CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(signed)),
        keys);
  }

  private static byte[] time(int year) {
    return der(0x18, (Year.of(year) + "0101000000Z").getBytes(US_ASCII));
  }

  private static byte[] extension(String oid, byte[] value) {
    return sequence(oid(oid), der(4, value));
  }

  private static byte[] oid(String hex) {
    return der(6, HexFormat.of().parseHex(hex));
  }

  private static byte[] sequence(byte[]... parts) {
    return der(0x30, parts);
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}

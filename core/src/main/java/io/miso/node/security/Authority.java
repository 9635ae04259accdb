package io.miso.node.security;

import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.codec.JsonText;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.site.SitePermit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The CA of one cluster, in a directory that is kept off the nodes. It creates a ready-to-copy
 * security directory for each node. The JDK's keytool signs the certificates.
 */
public final class Authority {
  private static final String KEY = "ca.key";
  private static final String TOKEN_KEY = "functions.key";
  private static final String PASSWORD = "MISO_KEYTOOL_PASSWORD";
  private static final int CA_DAYS = 20 * 365;
  private static final int NODE_DAYS = 5 * 365;

  private final Path directory;

  private Authority(Path directory) {
    this.directory = directory;
  }

  /**
   * Creates a CA.
   *
   * @param cluster the cluster name in its certificates: lower-case letters, digits, dots, hyphens
   *     and underscores
   * @throws FileAlreadyExistsException if the directory already has a CA
   */
  public static Authority create(Path directory, String cluster) throws IOException {

    requireName("cluster", cluster, "[a-z0-9._-]{1,200}");
    Path certificate = directory.resolve(Credentials.AUTHORITIES);
    for (Path each : List.of(
        certificate,
        directory.resolve(KEY),
        directory.resolve(TOKEN_KEY),
        directory.resolve(Credentials.TOKEN_KEYS))) {
      if (Files.exists(each)) {
        throw new FileAlreadyExistsException(each.toString());
      }
    }
    if (!Files.exists(directory)) {
      PrivateFile.createDirectory(directory);
    }
    try (KeyTool tool = new KeyTool()) {
      KeyStore made = tool.make(
          "ca",
          CA_DAYS,
          "CN=" + cluster + " CA",
          "-ext",
          "bc:critical=ca:true",
          "-ext",
          "ku:critical=keyCertSign,cRLSign",
          "-ext",
          "san=uri:spiffe://" + cluster);
      writeSecret(directory.resolve(KEY), tool.key(made, "ca"));
      Files.writeString(certificate, pem(made.getCertificate("ca")));
      KeyPair tokens = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
      writeSecret(directory.resolve(TOKEN_KEY), tokens.getPrivate());
      Files.writeString(
          directory.resolve(Credentials.TOKEN_KEYS),
          PemFile.write("PUBLIC KEY", tokens.getPublic().getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read the new CA: " + e.getMessage(), e);
    }
    return new Authority(directory);
  }

  /** Opens the CA in a directory. */
  public static Authority of(Path directory) {
    return new Authority(directory);
  }

  /**
   * Creates the security directory with which a node proves that it belongs to the cluster.
   *
   * @param node a label that identifies the node in logs and for revocation
   * @return the new directory, inside the CA's directory
   * @throws FileAlreadyExistsException if a directory with that name exists
   */
  public Path node(String node) throws IOException {
    return issue(node, authority -> name(authority) + "/miso-node");
  }

  /**
   * Like {@link #node}, for nodes that are limited to one site.
   *
   * @throws IllegalArgumentException if the permit is invalid or too large
   */
  public Path site(String node, SitePermit permit) throws IOException {
    return issue(node, authority -> new SiteUri(cluster(authority), permit).text());
  }

  private Path issue(String node, Function<X509Certificate, String> uriOf) throws IOException {
    Path certificate = directory.resolve(Credentials.AUTHORITIES);
    X509Certificate authority = ownCertificate();
    PrivateKey key = Credentials.key(directory.resolve(KEY), Set.of(authority.getPublicKey()));
    String uri = uriOf.apply(authority);
    requireName("node", node, "[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    Path home = directory.resolve(node);
    if (Files.exists(home)) {
      throw new FileAlreadyExistsException(home.toString());
    }
    // Read first, so that a missing file leaves no incomplete directory behind.
    String authorities = PemFile.text(certificate);
    String tokenKeys = PemFile.text(directory.resolve(Credentials.TOKEN_KEYS));
    try (KeyTool tool = new KeyTool()) {
      tool.add("ca", key, authority);
      KeyStore made = tool.make(
          "node",
          NODE_DAYS,
          "CN=" + node,
          "-signer",
          "ca",
          "-ext",
          "ku:critical=digitalSignature",
          "-ext",
          "eku=serverAuth,clientAuth",
          "-ext",
          "san=uri:" + uri);
      PrivateFile.createDirectory(home);
      writeSecret(home.resolve(Credentials.KEY), tool.key(made, "node"));
      Files.writeString(home.resolve(Credentials.CERTIFICATE), pem(made.getCertificate("node")));
      Files.writeString(home.resolve(Credentials.AUTHORITIES), authorities);
      Files.writeString(home.resolve(Credentials.TOKEN_KEYS), tokenKeys);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read the new certificate: " + e.getMessage(), e);
    }
    return home;
  }

  /** Returns the certificate that matches the CA's key. During a rotation the file has several. */
  private X509Certificate ownCertificate() {
    List<X509Certificate> all =
        Credentials.certificates(directory.resolve(Credentials.AUTHORITIES));
    PrivateKey key = Credentials.key(
        directory.resolve(KEY),
        all.stream().map(X509Certificate::getPublicKey).collect(Collectors.toSet()));
    return all.stream()
        .filter(each -> Credentials.matches(key, each.getPublicKey()))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Returns a new token for a function.
   *
   * @param function the function whose objects the holder may read and write
   * @param reads other functions whose objects the holder may read; {@code *} for all
   * @param writes other functions whose objects the holder may read and write
   * @param ends the expiry time, or null for none
   */
  public String function(
      String function, List<String> reads, List<String> writes, @Nullable Instant ends)
      throws IOException {
    return function(function, reads, writes, ends, null);
  }

  /**
   * Like the method above.
   *
   * @param site the only site whose nodes accept the token, or null for all nodes
   */
  public String function(
      String function,
      List<String> reads,
      List<String> writes,
      @Nullable Instant ends,
      @Nullable String site)
      throws IOException {
    for (String each :
        Stream.of(List.of(function), reads, writes).flatMap(List::stream).toList()) {
      requireName("function", each, "(?s).{1,1000}");
    }
    X509Certificate authority =
        Credentials.certificates(directory.resolve(Credentials.AUTHORITIES)).get(0);
    PrivateKey key = Credentials.key(
        directory.resolve(TOKEN_KEY),
        Credentials.tokenKeys(directory.resolve(Credentials.TOKEN_KEYS), true));
    String audience =
        site == null ? cluster(authority) : SiteUri.audience(cluster(authority), site);
    try {
      return new NewToken(audience, function, reads, writes, ends).signed(key);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot sign the token: " + e.getMessage(), e);
    }
  }

  /** Returns the id by which a token can be revoked. */
  public static String id(String token) {
    String claims = new String(
        Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]), StandardCharsets.UTF_8);
    return JsonText.object(claims) instanceof ObjectValue object
            && object.members().get("jti") instanceof Value.Text id
        ? id.value()
        : "";
  }

  /** Writes a new file that only its owner can read. */
  public static void write(Path file, String secret) throws IOException {
    PrivateFile.create(file, secret);
  }

  private static String cluster(X509Certificate authority) {
    return first(CertificateNames.clusters(authority));
  }

  private static String name(X509Certificate authority) {
    return first(CertificateNames.of(authority));
  }

  private static String first(List<String> names) {
    return names.stream()
        .findFirst()
        .orElseThrow(
            () -> new InvalidSettingsException(
                Credentials.AUTHORITIES
                    + " has no cluster name in subjectAltName; use a directory that 'miso ca new' created"));
  }

  private static void requireName(String what, String name, String pattern) {
    if (!name.matches(pattern)) {
      throw new IllegalArgumentException(
          "invalid " + what + " name '" + name + "': it must match " + pattern);
    }
  }

  private static String pem(Certificate certificate) throws CertificateException {
    return PemFile.write("CERTIFICATE", certificate.getEncoded());
  }

  private static void writeSecret(Path file, PrivateKey key) throws IOException {
    PrivateFile.create(file, PemFile.write("PRIVATE KEY", key.getEncoded()));
  }

  /** The running JDK's keytool, with a temporary key store. */
  private static final class KeyTool implements AutoCloseable {
    private final String password;
    private final Path home;
    private final Path store;

    KeyTool() throws IOException {
      byte[] random = new byte[16];
      new SecureRandom().nextBytes(random);
      password = HexFormat.of().formatHex(random);
      home = Files.createTempDirectory("miso-ca");
      store = home.resolve("keys.p12");
    }

    void add(String alias, PrivateKey key, X509Certificate certificate)
        throws IOException, GeneralSecurityException {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(null, null);
      keys.setKeyEntry(alias, key, password.toCharArray(), new Certificate[] {certificate});
      try (OutputStream out = Files.newOutputStream(store)) {
        keys.store(out, password.toCharArray());
      }
    }

    KeyStore make(String alias, int days, String subject, String... more)
        throws IOException, GeneralSecurityException {
      List<String> command = new ArrayList<>(List.of(
          Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
          "-J-XX:TieredStopAtLevel=1",
          "-genkeypair",
          "-keystore",
          store.toString(),
          "-storetype",
          "PKCS12",
          "-storepass:env",
          PASSWORD,
          "-alias",
          alias,
          "-keyalg",
          "EC",
          "-groupname",
          "secp256r1",
          "-validity",
          Integer.toString(days),
          "-dname",
          subject));
      command.addAll(Arrays.asList(more));
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().put(PASSWORD, password);
      Process process = builder.start();
      process.getOutputStream().close();
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (exitCode(process) != 0) {
        throw new IOException("keytool failed: " + said.strip());
      }
      KeyStore keys = KeyStore.getInstance("PKCS12");
      try (InputStream in = Files.newInputStream(store)) {
        keys.load(in, password.toCharArray());
      }
      return keys;
    }

    private static int exitCode(Process process) throws IOException {
      try {
        return process.waitFor();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        process.destroy();
        throw new IOException("interrupted", e);
      }
    }

    PrivateKey key(KeyStore keys, String alias) throws GeneralSecurityException {
      return (PrivateKey) keys.getKey(alias, password.toCharArray());
    }

    @Override
    public void close() throws IOException {
      try (Stream<Path> all = Files.walk(home)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
  }
}

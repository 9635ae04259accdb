package io.miso.node.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.InstantSource;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A CA of the cluster "edge" that issues certificates in this process. {@link Authority} starts keytool for each, which takes seconds. */
public final class TestAuthority {
  private final Path directory;
  private final TestCertificate root;

  public TestAuthority(Path directory) throws IOException, GeneralSecurityException {
    this.directory = Files.createDirectories(directory);
    this.root = TestCertificate.authorityOf("edge");
    KeyPair tokens = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
    Files.writeString(certificate(), root.pem());
    Files.writeString(
        directory.resolve("functions.pem"),
        PemFile.write("PUBLIC KEY", tokens.getPublic().getEncoded()));
    PrivateFile.create(
        directory.resolve("functions.key"),
        PemFile.write("PRIVATE KEY", tokens.getPrivate().getEncoded()));
  }

  private Path certificate() {
    return directory.resolve("ca.crt");
  }

  /** Returns the product's view of this CA, which can issue tokens but no certificates. */
  public Authority tokens() {
    return Authority.of(directory);
  }

  /** Writes the security directory of a node that accepts this CA's tokens. */
  public Path node(String name) throws IOException, GeneralSecurityException {
    Path files = root.node(directory.resolve(name), 2020, 2200);
    Files.copy(
        directory.resolve("functions.pem"),
        files.resolve("functions.pem"),
        StandardCopyOption.REPLACE_EXISTING);
    return files;
  }

  /** Writes the security directory of a site. The permit is the end of its URI, such as {@code shop?write=a/}. */
  public Path site(String name, String permit) throws IOException, GeneralSecurityException {
    return root.site(directory.resolve(name), permit);
  }

  /** Returns the TLS of a node with a security directory. */
  public static NodeTls tls(Path files) {
    return new NodeTls(
        new SecurityFiles(files, false, InstantSource.system()), InstantSource.system());
  }

  /** Returns the context for a TLS server with this host name. */
  public SSLContext server(String host) throws IOException, GeneralSecurityException {
    TestCertificate own = root.sign(host, 2020, 2200, TestCertificate.names(host));
    char[] password = "password".toCharArray();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    keys.load(null, null);
    keys.setKeyEntry(
        host, own.keys().getPrivate(), password, new Certificate[] {own.certificate()});
    KeyManagerFactory managers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(keys, password);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    return tls;
  }
}

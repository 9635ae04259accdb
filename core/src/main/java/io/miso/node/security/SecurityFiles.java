package io.miso.node.security;

import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.site.SitePermit;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The security directory of a node, which is read again while the node runs. Thread-safe. */
public final class SecurityFiles {
  private static final Logger LOG = LoggerFactory.getLogger(SecurityFiles.class);

  private final Path directory;
  private final boolean wantsTokens;
  private final InstantSource clock;
  private volatile String lastFault = "";
  private volatile Credentials credentials;
  private volatile Optional<SitePermit> permit;

  /**
   * Reads a directory.
   *
   * @param wantsTokens whether functions need tokens
   * @throws InvalidSettingsException if a file is missing or does not match the others; the message
   *     names the file and the remedy
   */
  public SecurityFiles(Path directory, boolean wantsTokens, InstantSource clock) {
    this.directory = directory;
    this.wantsTokens = wantsTokens;
    this.clock = clock;
    this.credentials = Credentials.read(directory, wantsTokens, clock.instant());
    this.permit = SiteCertificate.permit(credentials.chain().get(0));
  }

  Credentials credentials() {
    return credentials;
  }

  /** Returns the limits in the node's certificate if it is a site's. */
  public Optional<SitePermit> permit() {
    return permit;
  }

  /**
   * Reloads the directory. If the files are unusable, logs an error and keeps the previous ones.
   *
   * @return whether peers may need to authenticate again
   */
  public boolean reread() {
    Credentials before = credentials;
    Credentials latest;
    try {
      latest = Credentials.read(directory, wantsTokens, clock.instant());
    } catch (InvalidSettingsException e) {
      String fault = String.valueOf(e.getMessage());
      if (!fault.equals(lastFault)) {
        LOG.error(
            "cannot reload the security files: {}. The node keeps using the previous files.",
            fault);
        lastFault = fault;
      }
      return false;
    }
    lastFault = "";
    if (latest.equals(before)) {
      return false;
    }
    Optional<SitePermit> permitBefore = permit;
    credentials = latest;
    permit = SiteCertificate.permit(latest.chain().get(0));
    LOG.info(
        "reloaded the security files in {}; this node's certificate expires at {}",
        directory,
        ends());
    warnOfEnd();
    return !latest.authorities().equals(before.authorities())
        || !latest.revoked().equals(before.revoked())
        || !permit.equals(permitBefore);
  }

  /** Returns when the node's certificate expires, or a CA's certificate on its path if that is earlier. */
  public Instant ends() {
    return credentials.firstToExpire().getNotAfter().toInstant();
  }

  /**
   * Logs if the certificate has expired or will soon, since that stops replication. Called daily.
   */
  public void warnOfEnd() {
    X509Certificate first = credentials.firstToExpire();
    Instant began = first.getNotBefore().toInstant();
    Duration left = Duration.between(clock.instant(), ends());
    if (left.isNegative()) {
      LOG.error(
          "{} expired at {}, so peers reject this node. Replace it in {}; no restart is needed.",
          CertificateNames.describe(first),
          ends(),
          directory);
    } else if (left.compareTo(Duration.between(began, ends()).dividedBy(5)) < 0) {
      LOG.warn(
          "{} expires in {} days, at {}. Replace it in {}; no restart is needed.",
          CertificateNames.describe(first),
          left.toDays(),
          ends(),
          directory);
    }
  }
}

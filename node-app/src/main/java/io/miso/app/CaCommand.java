package io.miso.app;

import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.node.security.Authority;
import io.miso.node.security.KnownCertificate;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SitePermit;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso ca}: manages the CA of one cluster, in a directory that is kept off the nodes. */
@Command(
    name = "ca",
    description = {
      "Create certificates for the nodes of a cluster and tokens for its functions.",
      "Keep the CA's directory off the nodes. Each node gets its own directory; set MISO_SECURITY_DIR to its path. See docs/security.md."
    },
    subcommands = {
      CaCommand.New.class,
      CaCommand.Node.class,
      CaCommand.Site.class,
      CaCommand.Function.class,
      CaCommand.Show.class
    })
public final class CaCommand implements Callable<Integer> {

  @Override
  public Integer call() {
    throw new Misuse("missing subcommand: use 'new', 'node', 'site', 'function' or 'show'");
  }

  private interface Task {
    void run() throws IOException;
  }

  private static int done(Task task) {
    try {
      task.run();
      return 0;
    } catch (FileAlreadyExistsException e) {
      throw new UserFailure(e.getMessage() + " already exists and was not changed", e);
    } catch (InvalidSettingsException e) {
      throw new UserFailure(String.valueOf(e.getMessage()), e);
    } catch (IllegalArgumentException e) {
      throw new Misuse(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UserFailure("the command failed: " + e, e);
    }
  }

  /** {@code miso ca new}. */
  @Command(name = "new", description = "Create a CA that is valid for 20 years.")
  static final class New implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "Directory to create.")
    private Path directory = Path.of("");

    @Option(
        names = "--cluster",
        paramLabel = "NAME",
        description = "Cluster name in its certificates and tokens (default: miso).")
    private String cluster = "miso";

    @Override
    public Integer call() {
      return done(() -> {
        Authority.create(directory, cluster);
        System.out.println("created a CA for cluster " + cluster + " in " + directory
            + "; keep this directory off the nodes");
      });
    }
  }

  /** {@code miso ca node}. */
  @Command(
      name = "node",
      description =
          "Create a node's security directory, with a certificate that is valid for 5 years.")
  static final class Node implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
    private Path directory = Path.of("");

    @Parameters(index = "1", paramLabel = "NODE", description = "Name of the node, shown in logs.")
    private String node = "";

    @Override
    public Integer call() {
      return done(() -> {
        Path made = Authority.of(directory).node(node);
        System.out.println(
            "copy " + made + " to the node's machine and set MISO_SECURITY_DIR to its path there");
      });
    }
  }

  /** {@code miso ca site}. */
  @Command(
      name = "site",
      description = {
        "Create a security directory for the nodes of a site, with a certificate that is valid for 5 years.",
        "The parent exchanges with the site only the objects and Redis keys that start with one of its prefixes. '*' means all. Repeat an option for several values."
      })
  static final class Site implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
    private Path directory = Path.of("");

    @Parameters(
        index = "1",
        paramLabel = "SITE",
        description = "Name of the site, as in MISO_SITE.")
    private String site = "";

    @Option(
        names = "--read",
        paramLabel = "PREFIX",
        split = ",",
        description = "Objects that the site may read.")
    private List<String> reads = List.of();

    @Option(
        names = "--write",
        paramLabel = "PREFIX",
        split = ",",
        description = "Objects that the site may read and change.")
    private List<String> writes = List.of();

    @Option(
        names = "--read-keys",
        paramLabel = "PREFIX",
        split = ",",
        description = "Redis keys that the site may read, in every database.")
    private List<String> readKeys = List.of();

    @Option(
        names = "--write-keys",
        paramLabel = "PREFIX",
        split = ",",
        description = "Redis keys that the site may read and change, in every database.")
    private List<String> writeKeys = List.of();

    @Option(
        names = "--function",
        paramLabel = "FUNCTION",
        split = ",",
        description = "Limit the site to the objects of these functions (default: all functions).")
    private @Nullable List<String> functions;

    @Option(
        names = "--parent",
        paramLabel = "SITE",
        description = "The parent site, if its nodes have site certificates too.")
    private String parent = "";

    @Option(
        names = "--node",
        paramLabel = "NODE",
        description =
            "Name of the new directory, also shown in logs (default: the site's name). Use it to renew a certificate, or to give each node its own.")
    private @Nullable String node;

    @Override
    public Integer call() {
      return done(() -> {
        Prefixes readable =
            Prefixes.checked(prefixes(reads)).union(Prefixes.ofKeys(prefixes(readKeys)));
        Prefixes writable =
            Prefixes.checked(prefixes(writes)).union(Prefixes.ofKeys(prefixes(writeKeys)));
        if (readable.list().isEmpty() && writable.list().isEmpty()) {
          throw new Misuse(
              "give at least one --read or --write prefix, or one of --read-keys and --write-keys; '*' means all");
        }
        Set<String> names = functions == null ? Set.of() : Set.copyOf(functions);
        if (functions != null && (names.isEmpty() || names.contains("") || names.contains("*"))) {
          throw new Misuse("--function needs a function's name; omit it for all functions");
        }
        Grant grant = new Grant(names, readable, writable);
        Path made = Authority.of(directory)
            .site(node == null ? site : node, new SitePermit(site, parent, grant));
        System.out.println("copy " + made
            + " to the site's machines, and set MISO_SECURITY_DIR to its path there and MISO_SITE to "
            + site);
      });
    }

    private static List<String> prefixes(List<String> given) {
      for (String prefix : given) {
        if (prefix.isEmpty() || (prefix.endsWith("*") && !prefix.equals("*"))) {
          throw new Misuse("invalid prefix '" + prefix
              + "': give the start of the object ids or keys, such as 'shop-17/', or '*' for all");
        }
      }
      return given.contains("*") ? List.of("") : given;
    }
  }

  /** {@code miso ca function}. */
  @Command(
      name = "function",
      description = {
        "Create a token for a function. Set the function's MISO_TOKEN_FILE to the path of the token file.",
        "The token grants reading and changing the function's own objects; --read and --write add other functions. '*' means all functions, and --write '*' creates an operator token."
      })
  static final class Function implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
    private Path directory = Path.of("");

    @Parameters(index = "1", paramLabel = "FUNCTION", description = "Name of the function.")
    private String function = "";

    @Option(
        names = "--read",
        paramLabel = "OTHER",
        split = ",",
        description = "Other functions whose objects the token may read.")
    private List<String> reads = List.of();

    @Option(
        names = "--write",
        paramLabel = "OTHER",
        split = ",",
        description = "Other functions whose objects the token may read and change.")
    private List<String> writes = List.of();

    @Option(
        names = "--site",
        paramLabel = "SITE",
        description = "Make the token valid only on nodes with this site's certificate.")
    private @Nullable String site;

    @Option(
        names = "--days",
        paramLabel = "N",
        description = "Days until the token expires (default: never).")
    private @Nullable Integer days;

    @Option(
        names = {"-o", "--output"},
        paramLabel = "FILE",
        description = "File to create, readable only by its owner. '-' prints the token (default).")
    private String output = "-";

    @Override
    public Integer call() {
      return done(() -> {
        if (days != null && days < 1) {
          throw new Misuse("--days must be greater than 0, not " + days);
        }
        @Nullable
        Instant ends =
            days == null ? null : Clock.systemUTC().instant().plus(Duration.ofDays(days));
        String token = Authority.of(directory).function(function, reads, writes, ends, site);

        if (output.equals("-")) {
          System.out.println(token);
        } else {
          Authority.write(Path.of(output), token + "\n");
        }
        System.err.println("token id (needed to revoke it): " + Authority.id(token));
      });
    }
  }

  /** {@code miso ca show}. */
  @Command(
      name = "show",
      description = "List certificates with their subject, names, serial number and expiry time.")
  static final class Show implements Callable<Integer> {
    @Parameters(
        paramLabel = "PATH",
        description = "A certificate file, or a directory to search for .crt files.")
    private Path path = Path.of("");

    @Override
    public Integer call() {
      return done(() -> {
        for (KnownCertificate each : KnownCertificate.below(path)) {
          System.out.printf(
              "%s%n  subject  %s%n  name     %s%n  serial   %s%n  ends     %s%n",
              each.file(), each.subject(), each.name(), each.serial(), each.ends());
        }
      });
    }
  }
}

package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.export.ExportReader;
import io.miso.app.export.ImportCheck;
import io.miso.app.export.ImportSource;
import io.miso.app.redisimport.NodePort;
import io.miso.app.redisimport.RdbImport;
import io.miso.app.redisimport.RedisImport;
import io.miso.app.redisimport.RedisImportOptions;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.sdk.MisoException;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code miso import}: writes an export file, an RDB file, or the databases of a Redis server, to a node. */
@Command(
    name = "import",
    description = {
      "Import a file written by 'export', or by a node into MISO_EXPORT_DIR. Restores expiry times and skips expired data.",
      "The whole file is validated first. An import is idempotent: if it is interrupted, run it again on the same node.",
      "The file can also be an RDB file of Redis or Valkey, such as dump.rdb. Its keys replace those with the same name.",
      "With --from, copy a Redis or Valkey server's keys and TTLs through the node's Redis port instead. Keys with the same name are replaced."
    })
public final class ImportCommand implements Callable<Integer> {
  private static final long BYTES_OF_A_MEGABYTE = 1 << 20;
  private static final List<String> FILE_OPTIONS =
      List.of("--dry-run", "--exact", "--max-line-size", "--longest-line", "--node", "--redis");

  @Spec
  private CommandSpec spec = CommandSpec.create();

  @Mixin
  private NodeOption node = new NodeOption();

  @Mixin
  private RedisImportOptions redis = new RedisImportOptions();

  @Option(names = "--dry-run", description = "List the changes without applying them.")
  private boolean isDryRun;

  @Option(
      names = "--exact",
      description =
          "Make each object match the file: also remove elements, keys and CRDTs that the file does not contain. Other objects are not changed.")
  private boolean isExact;

  @Option(
      names = "--max-line-size",
      paramLabel = "MB",
      description = "Reject a file that has a longer line. Default: ${DEFAULT-VALUE}.")
  private long longestLine = 256;

  @Option(names = "--redis", paramLabel = "URL", description = NodePort.DESCRIPTION)
  private @Nullable String redisPort;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "File to read. Default: standard input (-).")
  private @Nullable Path file;

  /** The released name of {@code --max-line-size}. */
  @Option(names = "--longest-line", hidden = true)
  void longestLine(long megabytes) {
    longestLine = megabytes;
  }

  @Override
  public Integer call() {
    if (file != null && file.toString().matches("(?s)(redis|valkey)s?:/.*")) {
      // The message must not quote the argument, which may have a password.
      throw new Misuse("to import from a Redis server, put --from before its URL");
    }
    return redis.isChosen() ? importRedis() : importFile();
  }

  private int importRedis() {
    if (file != null
        || FILE_OPTIONS.stream().anyMatch(spec.commandLine().getParseResult()::hasMatchedOption)) {
      throw new Misuse(
          "--from cannot be used with a FILE, --dry-run, --exact, --max-line-size, --node or --redis; name the node with --to");
    }
    return report(redis.run(System.getenv(), ProgressLine.ofProcess()));
  }

  private static int report(RedisImport.Result result) {
    System.out.println(result.line());
    return result.isComplete() ? 0 : 1;
  }

  private int importFile() {
    if (longestLine < 1 || longestLine > Integer.MAX_VALUE) {
      throw new ParameterException(
          spec.commandLine(), "--max-line-size must be from 1 to " + Integer.MAX_VALUE);
    }
    Address address = node.address();
    NodePort port = NodePort.of(redisPort, redis.authorities());
    Path chosen = file == null || file.toString().equals("-") ? null : file;
    try (ImportSource source = ImportSource.of(chosen, System.in)) {
      return RdbImport.recognizes(source)
          ? importRdb(source, address, port)
          : read(source, address, port);
    }
  }

  private int importRdb(ImportSource source, Address address, NodePort port) {
    if (isDryRun || isExact) {
      throw new Misuse("--dry-run and --exact cannot be used with an RDB file");
    }
    try (NodeConnection connection = new NodeConnection(address)) {
      return report(
          new RdbImport(source, ProgressLine.ofProcess()).run(port, connection, redis.function()));
    } catch (UncheckedIOException e) {
      throw interrupted(address, e);
    }
  }

  private int read(ImportSource source, Address address, NodePort port) {
    if (!redis.function().isEmpty()) {
      throw new Misuse("--function requires --from or an RDB file; an export names its functions");
    }
    ProgressLine progress = ProgressLine.ofProcess();
    try {
      long all;
      try (ExportReader reader = reader(source)) {
        all = ImportCheck.count(reader, isExact);
        if (reader.incompleteLine().isPresent()) {
          progress.note(source.name() + " is an incomplete export, so it cannot restore all data");
        }
      }
      try (ExportReader reader = reader(source)) {
        Importer importer = new Importer(
            address,
            port,
            new ObjectImport.Choice(isExact, isDryRun),
            progress,
            line -> System.out.println(Printable.of(line)));
        ImportTally tally = importer.apply(reader, all);
        System.out.println(tally.line(isDryRun));
        return tally.refused + tally.incomplete == 0 ? 0 : 1;
      }
    } catch (IOException e) {
      progress.end();
      throw source.failure(e);
    } catch (UncheckedIOException e) {
      progress.end();
      throw interrupted(address, e);
    } catch (MisoException e) {
      progress.end();
      throw failure(address, e);
    }
  }

  private ExportReader reader(ImportSource source) throws IOException {
    return new ExportReader(source.open(), longestLine * BYTES_OF_A_MEGABYTE);
  }

  private static UserFailure failure(Address address, MisoException e) {
    return e instanceof MisoException.Unavailable || e instanceof MisoException.Unconfirmed
        ? interrupted(address, e)
        : UserFailure.from(e);
  }

  private static UserFailure interrupted(Address address, RuntimeException e) {
    return new UserFailure(
        "the import into " + address + " was interrupted: " + e.getMessage()
            + ". Run it again on the same node; nothing will be counted twice",
        e);
  }
}

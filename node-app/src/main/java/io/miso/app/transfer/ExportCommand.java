package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.export.ExportTarget;
import io.miso.app.export.ExportWriter;
import io.miso.app.redisimport.NodePort;
import io.miso.app.redisimport.RdbExport;
import io.miso.app.terminal.FileError;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.redis.rdb.Dialect;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso export}: writes the data of functions as JSON lines, or as an RDB file. */
@Command(
    name = "export",
    description = {
      "Export the data of functions from a node as JSON lines: one CRDT per line, with its expiry times.",
      "Use 'import' to restore it. Registers the functions with the node for ten minutes.",
      "With --format rdb, export the Redis keys and Lua libraries of one function as a file that Redis 7 and Valkey load."
    })
public final class ExportCommand implements Callable<Integer> {
  private static final String JSON_LINES = "jsonl";
  private static final String RDB = "rdb";
  private static final Map<String, Dialect> DIALECTS =
      Map.of("redis", Dialect.REDIS, "valkey", Dialect.VALKEY);

  /** @param content what was written, such as "3 CRDTs" */
  private record Outcome(String content, boolean isEmpty, boolean isComplete) {}

  @Mixin
  private NodeOption node = new NodeOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "File to write. An existing file is replaced only if the export succeeds. Default: standard output (-).")
  private @Nullable Path output;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = JSON_LINES + " or " + RDB + ". Default: ${DEFAULT-VALUE}.")
  private String format = JSON_LINES;

  @Option(
      names = "--dialect",
      paramLabel = "SERVER",
      description =
          "With --format rdb, also export the TTLs of hash fields, in a file that only this server loads: redis (7.4 or newer) or valkey (9 or newer).")
  private @Nullable String dialect;

  @Option(names = "--redis", paramLabel = "URL", description = NodePort.DESCRIPTION)
  private @Nullable String redisPort;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "A PEM file with further certificate authorities for a Redis port with TLS.")
  private List<Path> authorities = List.of();

  @Parameters(
      paramLabel = "FUNCTION",
      description =
          "Functions to export. Default: all functions with data on the node; with --format rdb, the node's MISO_REDIS_FUNCTION.")
  private List<String> functions = List.of();

  @Override
  public Integer call() {
    requireValidFormat();
    functions.forEach(ExportCommand::requireName);
    Address address = node.address();
    NodePort port = NodePort.of(redisPort, authorities);
    @Nullable Path file = output == null || output.toString().equals("-") ? null : output;
    String name = file == null ? "standard output" : file.toString();
    ProgressLine progress = ProgressLine.ofProcess();
    try (NodeConnection connection = new NodeConnection(address)) {
      // Contact the node first: opening a named pipe blocks until it has a reader.
      NodeInventory inventory = NodeInventory.of(connection);
      if (inventory.isCutOff()) {
        progress.note(
            address
                + " cannot reach its peers or its parent site, so the export lacks any data that only they have");
      }
      try (ExportTarget target =
          file == null ? ExportTarget.standardOutput() : ExportTarget.of(file)) {
        Outcome outcome = format.equals(RDB)
            ? writeRdb(connection, inventory, port, target, progress)
            : writeLines(connection, inventory, port, target, progress);
        if (!outcome.isComplete()) {
          return keepPreviousFile(target, name, outcome);
        }
        if (outcome.isEmpty() && target.wouldShrinkFile()) {
          throw new UserFailure("the node at " + address + " has no data, so " + name
              + " was not replaced. To write an empty export, delete that file first");
        }
        target.commit();
        if (target.isFile()) {
          progress.note("exported " + outcome.content() + " to " + name);
        }
        return 0;
      }
    } catch (MisoException.Unavailable e) {
      throw NodeConnection.unavailable(address, e);
    } catch (MisoException e) {
      throw UserFailure.from(e);
    } catch (IOException e) {
      throw new UserFailure("cannot write " + name + ": " + FileError.reason(e), e);
    } catch (UncheckedIOException e) {
      throw new UserFailure("the export failed: " + e.getMessage(), e);
    } finally {
      progress.end();
    }
  }

  private void requireValidFormat() {
    if (!format.equals(JSON_LINES) && !format.equals(RDB)) {
      throw new Misuse("--format must be " + JSON_LINES + " or " + RDB + ", not '" + format + "'");
    }
    if (dialect != null && !(format.equals(RDB) && DIALECTS.containsKey(dialect))) {
      throw new Misuse("--dialect must be redis or valkey, and requires --format rdb");
    }
    if (format.equals(RDB) && functions.size() > 1) {
      throw new Misuse("an RDB file holds one function; export each to its own file");
    }
  }

  private Outcome writeLines(
      NodeConnection connection,
      NodeInventory inventory,
      NodePort port,
      ExportTarget target,
      ProgressLine progress)
      throws IOException {
    try (ExportWriter writer = new ExportWriter(target.stream())) {
      Exporter exporter =
          new Exporter(connection.address(), connection, inventory, port, writer, progress);
      boolean isComplete = exporter.exportAll(functions);
      if (isComplete) {
        writer.finish();
      } else {
        writer.finishAsIncomplete();
      }
      return new Outcome(Plural.of(exporter.written, "CRDT"), exporter.written == 0, isComplete);
    }
  }

  private Outcome writeRdb(
      NodeConnection connection,
      NodeInventory inventory,
      NodePort port,
      ExportTarget target,
      ProgressLine progress)
      throws IOException {
    String named = functions.isEmpty() ? "" : functions.get(0);
    try (RdbExport export = new RdbExport(port, connection, named, progress)) {
      inventory.warning(export.function(), connection.address()).ifPresent(progress::note);
      Arrival arrival = Arrival.await(connection, export.function(), progress::note);
      if (arrival == Arrival.IN_PROGRESS) {
        return new Outcome(Plural.of(0, "key"), true, false);
      }
      if (arrival == Arrival.STALLED) {
        export.markIncomplete();
      }
      RdbExport.Result result = export.writeTo(
          target.stream(),
          dialect == null ? Dialect.PORTABLE : Objects.requireNonNull(DIALECTS.get(dialect)));
      boolean isEmpty = result.keys() + result.libraries() == 0;
      boolean isMissing = isEmpty && result.isComplete() && !named.isEmpty();
      if (isMissing) {
        progress.note("function '" + named + "' has no Redis data on " + connection.address()
            + ". Check the name, or export from a node that runs the function");
      }
      return new Outcome(
          Plural.of(result.keys(), "key"), isEmpty, result.isComplete() && !isMissing);
    }
  }

  /** Saves the part that could be exported under another name: one unreadable CRDT must not prevent every backup. */
  private static int keepPreviousFile(ExportTarget target, String name, Outcome outcome)
      throws IOException {
    if (!target.isFile()) {
      return 1;
    }
    String saved = outcome.isEmpty()
        ? ""
        : ". The rest (" + outcome.content() + ") is in "
            + target.commitAsIncomplete().orElseThrow();
    throw new UserFailure("the export is incomplete, so " + name + " was not written" + saved);
  }

  private static void requireName(String function) {
    if (Variables.isDamaged(function)) {
      throw new UserFailure(Variables.damage("the name"));
    }
    try {
      Names.require("FUNCTION", function);
    } catch (MisoException.InvalidRequest e) {
      throw UserFailure.from(e);
    }
  }
}

package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.NodeOption;
import io.miso.app.export.ExportTarget;
import io.miso.app.export.ExportWriter;
import io.miso.app.redisimport.NodePort;
import io.miso.app.terminal.FileError;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.terminal.UserFailure;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.surroundings.Address;
import io.miso.surroundings.Variables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code miso export}: writes the data of functions as JSON lines. */
@Command(
    name = "export",
    description = {
      "Export the data of functions from a node as JSON lines: one CRDT per line, with its expiry times.",
      "Use 'import' to restore it. Registers the functions with the node for ten minutes."
    })
public final class ExportCommand implements Callable<Integer> {
  @Mixin
  private NodeOption node = new NodeOption();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description =
          "File to write. An existing file is replaced only if the export succeeds. Default: standard output (-).")
  private @Nullable Path output;

  @Option(names = "--redis", paramLabel = "URL", description = NodePort.DESCRIPTION)
  private @Nullable String redisPort;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "A PEM file with further certificate authorities for a Redis port with TLS.")
  private List<Path> authorities = List.of();

  @Parameters(
      paramLabel = "FUNCTION",
      description = "Functions to export. Default: all functions with data on the node.")
  private List<String> functions = List.of();

  @Override
  public Integer call() {
    functions.forEach(ExportCommand::requireName);
    Address address = node.address();
    NodePort port = NodePort.of(redisPort, authorities);
    @Nullable Path file = output == null || output.toString().equals("-") ? null : output;
    String name = file == null ? "standard output" : file.toString();
    ProgressLine progress = ProgressLine.ofProcess();
    try (NodeConnection connection = new NodeConnection(address)) {
      // Contact the node first: opening a named pipe blocks until it has a reader.
      NodeInventory inventory = NodeInventory.of(connection);
      try (ExportTarget target =
              file == null ? ExportTarget.standardOutput() : ExportTarget.of(file);
          ExportWriter writer = new ExportWriter(target.stream())) {
        Exporter exporter = new Exporter(address, connection, inventory, port, writer, progress);
        boolean isComplete = exporter.exportAll(functions);
        if (!isComplete) {
          writer.finishAsIncomplete();
          return keepPreviousFile(target, name, exporter.written);
        }
        writer.finish();
        if (exporter.written == 0 && target.wouldShrinkFile()) {
          throw new UserFailure("the node at " + address + " has no data, so " + name
              + " was not replaced. To write an empty export, delete that file first");
        }
        target.commit();
        if (target.isFile()) {
          progress.note("exported " + Plural.of(exporter.written, "CRDT") + " to " + name);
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

  /** Saves the part that could be exported under another name: one unreadable CRDT must not prevent every backup. */
  private static int keepPreviousFile(ExportTarget target, String name, long written)
      throws IOException {
    if (!target.isFile()) {
      return 1;
    }
    String saved = written == 0
        ? ""
        : ". The rest (" + Plural.of(written, "CRDT") + ") is in "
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

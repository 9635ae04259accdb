package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.ObjectNames;
import io.miso.app.export.ExportReader;
import io.miso.app.export.ExportedValue;
import io.miso.app.redisimport.NodePort;
import io.miso.app.terminal.ProgressLine;
import io.miso.sdk.Miso;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Imports a file into a node, object by object.
 *
 * @param planned receives the changes that a dry run would make
 */
record Importer(
    Address address,
    NodePort port,
    ObjectImport.Choice choice,
    ProgressLine progress,
    Consumer<String> planned) {

  /**
   * Applies a validated file.
   *
   * @param all the number of its CRDTs
   */
  ImportTally apply(ExportReader reader, long all) throws IOException {
    ImportTally tally = new ImportTally();
    ExportedValue next = reader.next();
    while (next != null) {
      try (Miso miso = Exporter.open(address, next.function());
          NodeConnection node = new NodeConnection(address)) {
        String function = next.function();
        while (next != null && next.function().equals(function)) {
          next = object(
              new ObjectNames(node, miso.statefulObject(next.object())), next, reader, tally, all);
        }
      }
    }
    progress.end();
    return tally;
  }

  /** Imports one object, and returns the first CRDT of the next. */
  private @Nullable ExportedValue object(
      ObjectNames stored, ExportedValue first, ExportReader reader, ImportTally tally, long all)
      throws IOException {
    ExportedValue next = first;
    try (ObjectImport object =
        new ObjectImport(stored, port, choice, tally, progress::note, planned)) {
      while (next != null && next.isOfObject(first)) {
        object.add(next);
        progress.count("importing:", tally.done(), all);
        next = reader.next();
      }
      object.end();
    }
    progress.count("importing:", tally.done(), all);
    return next;
  }
}

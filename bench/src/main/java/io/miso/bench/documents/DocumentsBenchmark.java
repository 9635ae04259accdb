package io.miso.bench.documents;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.MisoNode;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.RecordSequence;
import io.miso.node.codec.record.StateEncoder;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.sdk.Document;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Two embedded nodes with storage edit documents. The CPU time is that of the whole process, and so includes both nodes. */
public final class DocumentsBenchmark {
  private static final String FUNCTION = "bench";
  private static final String NAME = "state";
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int FEW_EDITS = 1_000;
  private static final int EDITS_PER_SYNC = 100;

  private record Turn(double cpuMicros, double linkBytes) {}

  private final Report report;
  private final List<MisoNode> nodes;
  private final List<Miso> clients;
  private final Random random = new Random(1);
  private long lastValue;

  private DocumentsBenchmark(Report report, List<MisoNode> nodes, List<Miso> clients) {
    this.report = report;
    this.nodes = nodes;
    this.clients = clients;
  }

  public static void main(String[] args) {
    Report.of(report -> {
      Arguments options =
          new Arguments(Set.of("--rounds", "--warmup", "--changes", "--edits"), args);
      int rounds = report.setting("rounds", options.number("--rounds", 1, 9));
      int warmup = options.number("--warmup", 0, 10);
      int changes = report.setting("changes per round", options.number("--changes", 1, 3_000));
      int edits = report.setting("edits", options.number("--edits", FEW_EDITS, 1_000_000));
      List<MisoNode> nodes = new ArrayList<>();
      try {
        for (String name : List.of("left", "right")) {
          LocalNodes.join(
              nodes,
              Map.of(
                  "miso.node-name",
                  name,
                  "miso.grpc.host",
                  "127.0.0.1",
                  "miso.storage.mode",
                  "async",
                  "miso.storage.directory",
                  Directories.create().toString()));
        }
        DocumentsBenchmark benchmark = new DocumentsBenchmark(
            report,
            nodes,
            nodes.stream().map(node -> EmbeddedMiso.of(node, FUNCTION)).toList());
        benchmark.awaitPeers();
        benchmark.compareWidths(warmup, rounds, changes);
        benchmark.compareAges(edits);
      } finally {
        nodes.forEach(MisoNode::close);
      }
    });
  }

  private StatefulObject object(int node, String id) {
    return clients.get(node).statefulObject(id);
  }

  private Document<Map<String, @Nullable Object>> document(int node, String id) {
    return object(node, id).getDocument(NAME);
  }

  private void awaitPeers() throws Exception {
    for (int node : List.of(0, 1)) {
      StatefulObject meeting = object(node, "meeting");
      Wait.until("the nodes to meet", Duration.ofMillis(200), () -> {
        meeting.getPNCounter("calls").add(1);
        return !meeting.sync(PATIENCE).acknowledged().isEmpty();
      });
    }
  }

  private void sync(int node, String id) {
    Report.require(
        "peers that have the document",
        object(node, id).sync(PATIENCE).acknowledged().size(),
        1);
  }

  private void requireEqual(String id) {
    sync(0, id);
    sync(1, id);
    Report.require(
        "equal documents", document(0, id).get().equals(document(1, id).get()) ? 1 : 0, 1);
  }

  private static String field(int index) {
    return "field" + (1_000 + index);
  }

  private void compareWidths(int warmup, int rounds, int changes) throws Exception {
    Turns<String, Turn> turns = new Turns<>();
    for (int width : List.of(1_000, 10)) {
      String id = width + " fields";
      Map<String, @Nullable Object> fields = new HashMap<>();
      for (int i = 0; i < width; i++) {
        fields.put(field(i), 0);
      }
      document(0, id).set(fields);
      requireEqual(id);
      turns.add(id, () -> changeFields(id, width, changes));
    }
    turns.run(report, warmup, rounds);
    turns.contenders().forEach(this::requireEqual);
    turns.table(report, "cpu", "one change", Map.of("CPU, µs", Turn::cpuMicros));
    turns.table(report, "link", "one change", Map.of("link bytes", Turn::linkBytes));
    String wide = turns.contenders().get(0);
    String narrow = turns.contenders().get(1);
    report.atMost(
        "CPU: one field of 1,000 / one of 10", turns.ratio(wide, narrow, Turn::cpuMicros), 2);
    report.atMost(
        "link bytes: one field of 1,000 / one of 10",
        turns.ratio(wide, narrow, Turn::linkBytes),
        2);
  }

  /** Without the sync after each change, the deltas of the small document would merge, and most would never travel. */
  private Turn changeFields(String id, int width, int changes) {
    long bytes = linkBytes();
    long cpuNanos = LocalNodes.processorNanos();
    for (int i = 0; i < changes; i++) {
      document(i % 2, id).set("/" + field(random.nextInt(width)), ++lastValue);
      sync(i % 2, id);
    }
    return new Turn(
        (LocalNodes.processorNanos() - cpuNanos) / 1e3 / changes,
        (double) (linkBytes() - bytes) / changes);
  }

  private long linkBytes() {
    return nodes.stream()
        .flatMap(
            node -> node.operations().status().toCompletableFuture().join().getPeersList().stream())
        .mapToLong(PeerStatus::getFrameBytesSent)
        .sum();
  }

  private void compareAges(int edits) {
    String id = "edited";
    document(0, id)
        .set(Map.of(
            "site", "vienna",
            "restarts", 0,
            "owner", Map.of("name", "ann", "since", 0),
            "left", List.of(1, 2, 3, 4, 5),
            "right", List.of(1, 2, 3, 4, 5)));
    requireEqual(id);
    long increments = edit(id, FEW_EDITS);
    long early = storedBytes(id);
    increments += edit(id, edits - FEW_EDITS);
    long late = storedBytes(id);
    Report.require(
        "the sum of the increments",
        document(1, id).get("/restarts", ElementType.NUMBER).orElseThrow().longValue(),
        increments);
    report.table("edits", "stored bytes").row(FEW_EDITS, early).row(edits, late);
    report.atMost("size after all edits / after 1,000", Series.of((double) late / early), 1.5);
  }

  /** Both nodes edit between syncs, so many edits are concurrent. Returns the number of increments. */
  private long edit(String id, int edits) {
    long increments = 0;
    for (int i = 0; i < edits; i++) {
      int node = i % 2;
      Document<Map<String, @Nullable Object>> document = document(node, id);
      String queue = node == 0 ? "/left" : "/right";
      switch (i / 2 % 5) {
        case 0 -> {
          document.increment("/restarts", 1);
          increments++;
        }
        case 1 -> document.set("/owner", Map.of("name", "bob", "since", i % 100));
        case 2 -> document.set("/owner/since", i % 100);
        case 3 -> document.append(queue, i % 100);
        default -> document.remove(queue + "/0");
      }
      if (i % EDITS_PER_SYNC >= EDITS_PER_SYNC - 2) {
        sync(node, id);
      }
    }
    requireEqual(id);
    return increments;
  }

  /** Returns the size of the whole state, with its metadata, as a checkpoint has it. */
  private long storedBytes(String id) {
    CrdtKey key = new CrdtKey(new ObjectKey(FUNCTION, id), NAME, CrdtType.DOCUMENT);
    Crdt<?> state = ((Outcome.Done)
            nodes.get(0).operations().read(key).toCompletableFuture().join())
        .state();
    RecordBuffer out = new RecordBuffer(0);
    new StateEncoder(new RecordSequence()).write(out, state);
    return out.size();
  }
}

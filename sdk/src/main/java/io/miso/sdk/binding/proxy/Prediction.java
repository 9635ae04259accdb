package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Predicts the stored content that a condition will see after the earlier writes of its batch. The node still compares the real content, so a wrong prediction can only fail the condition.
 */
final class Prediction {

  /** The node refuses to compare a set or map long before it has this size. */
  private static final int MAX_READ_SIZE = 10_000;

  /** An operation on a CRDT or map field, with the stored forms that it finds if it is an addition. */
  private record Write(List<Op.Field> path, Op op, List<Element> variants) {}

  private Prediction() {}

  /**
   * Reads a resolved place, and applies the writes.
   *
   * @param earlier the operations of the batch on the place's CRDT
   */
  static CompletionStage<Content> of(Place at, CompletionStage<List<Op>> earlier) {
    CompletionStage<List<Write>> writes = earlier.thenCompose(ops ->
        Lookup.all(ops.stream().map(op -> unwrap(at, new ArrayList<>(), op)).toList()));
    return read(at).thenCombine(writes, (stored, all) -> {
      Content root = new Content(at.root().kind());
      root.at(at.path()).load(stored);
      long nowMs = at.way().binding.nowMs();
      all.forEach(write -> root.at(write.path()).apply(write.op(), write.variants(), nowMs));
      return root.at(at.path());
    });
  }

  private static CompletionStage<OpResult> read(Place at) {
    Family family = at.kind().family();
    return family != Family.SET && family != Family.MAP
        ? Lookup.read(at, Place.WHOLE)
        : Lookup.read(at, Place.COUNT)
            .thenCompose(size -> size.count() > MAX_READ_SIZE
                ? CompletableFuture.completedFuture(new OpResult.Done())
                : Lookup.read(at, Place.WHOLE));
  }

  /** Also repeats the search that the node makes for an addition within the compared place. */
  private static CompletionStage<Write> unwrap(Place compared, List<Op.Field> path, Op op) {
    if (op instanceof Op.Lasting lasting) {
      return unwrap(compared, path, lasting.op());
    }
    if (op instanceof Op.UpdateField update) {
      path.add(update.field());
      return unwrap(compared, path, update.op());
    }
    Op.What.Contains search = op instanceof Op.AddElement add
        ? new Op.What.Contains(add.element(), add.variants())
        : op instanceof Op.AddNewElement add
            ? new Op.What.Contains(add.element(), add.variants())
            : null;
    boolean isWithin = path.stream().limit(compared.path().size()).toList().equals(compared.path());
    if (search == null || search.variants().isEmpty() || !isWithin) {
      return CompletableFuture.completedFuture(new Write(path, op, List.of()));
    }
    Place set = new Place(compared.way(), compared.root(), path);
    // A primary of release 0.5 returns a flag, and then refuses the condition.
    return set.way()
        .order
        .lookups
        .start(() -> Lookup.read(set, search))
        .thenApply(found ->
            new Write(path, op, found instanceof OpResult.Flag ? List.of() : found.values()));
  }
}

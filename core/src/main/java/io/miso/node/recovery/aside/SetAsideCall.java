package io.miso.node.recovery.aside;

import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.node.v1.SetAsideRequest.Action;
import io.miso.grpc.node.v1.SetAsideResponse;
import io.miso.grpc.node.v1.SetAsideValue;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.UnavailableException;
import io.miso.node.recovery.aside.Restorer.Outcome;
import io.miso.node.session.frame.Failures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One request of {@code miso set-aside}, which lists, restores or discards the selected values of one page. */
record SetAsideCall(
    SetAsideRequest request,
    Selection selection,
    ExportDirectory files,
    KeptValues kept,
    Restorer restorer) {
  /** Leaves room for clients in the queue of an object. */
  private static final int CONCURRENT_VALUES = 64;

  /** A request passes this many pages without a selected value before it responds. */
  private static final int MAX_SKIPPED_PAGES = 100;

  private static final String UNSAVED =
      "it was merged, but the node cannot write to its disk. Repair that, and restore again";

  /**
   * @param outcome null if the value was not restored
   * @param refusal why a restoration has failed, or empty
   */
  private record Result(
      long number, ExportLine line, @Nullable Outcome outcome, String refusal) {}

  CompletionStage<SetAsideResponse> run() {
    if (request.getAction() == Action.DISMISS_KEPT) {
      return CompletableFuture.completedStage(SetAsideResponse.newBuilder()
          .addAllFoundNames(selection.namesAmong(kept.list(selection::includes).stream()))
          .setDone(kept.dismiss(selection::includes))
          .build());
    }
    return restorer
        .engine()
        .scan(this::read)
        .thenCompose(page -> page.map(this::handle)
            .orElseGet(() -> CompletableFuture.completedStage(response().build())));
  }

  private Optional<FilePage> read() {
    try {
      if (!request.hasCursor()) {
        files.refresh();
      }
      Optional<FilePage> page = files.page(request.getCursor(), selection);
      for (int skipped = 0;
          skipped < MAX_SKIPPED_PAGES && page.isPresent() && page.get().isEmpty();
          skipped++) {
        page = files.finish(page.get(), Set.of()).flatMap(next -> files.page(next, selection));
      }
      return page;
    } catch (IOException e) {
      throw unavailable("read", e);
    }
  }

  private CompletionStage<SetAsideResponse> handle(FilePage page) {
    List<Result> selected = page.lines().entrySet().stream()
        .map(line -> new Result(line.getKey(), line.getValue(), null, ""))
        .toList();
    if (request.getAction() != Action.RESTORE) {
      return restorer.engine().scan(() -> finish(page, selected, true));
    }
    return restoreAll(selected)
        .thenCompose(results -> restorer
            .save()
            .thenCompose(isSaved -> restorer.engine().scan(() -> finish(page, results, isSaved))));
  }

  private CompletionStage<List<Result>> restoreAll(List<Result> values) {
    List<CompletableFuture<Result>> results = new ArrayList<>();
    for (Result value : values) {
      CompletableFuture<?> earlier = results.size() < CONCURRENT_VALUES
          ? CompletableFuture.completedFuture(null)
          : results.get(results.size() - CONCURRENT_VALUES);
      results.add(earlier
          .thenCompose(done -> restorer.engine().scan(() -> restore(value)))
          .thenCompose(result -> result));
    }
    return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
        .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
  }

  private CompletionStage<Result> restore(Result value) {
    ExportLine line = value.line();
    return restorer
        .restore(line)
        .thenApply(outcome -> new Result(value.number(), line, outcome, ""))
        .exceptionally(failure -> new Result(
            value.number(),
            line,
            null,
            failure.getCause() instanceof NotRestoredException refusal
                ? String.valueOf(refusal.getMessage())
                : Failures.refused(failure).message()));
  }

  private SetAsideResponse finish(FilePage page, List<Result> results, boolean isSaved) {
    SetAsideResponse.Builder response = response()
        .addAllDamage(page.damage())
        .addAllFoundNames(
            selection.namesAmong(page.lines().values().stream().map(ExportLine::key)));
    boolean removes =
        request.getAction() == Action.RESTORE || request.getAction() == Action.DISCARD;
    Set<Long> removed = new HashSet<>();
    int expired = 0;
    for (Result result : results) {
      boolean hasExpired = result.outcome() == Outcome.EXPIRED;
      String refusal =
          result.refusal().isEmpty() && !isSaved && !hasExpired ? UNSAVED : result.refusal();
      if (!removes || !refusal.isEmpty()) {
        response.addValues(describe(result.line(), page).setRefusal(refusal));
      } else if (result.outcome() == Outcome.UNCONFIRMED) {
        response.addUnconfirmed(describe(result.line(), page));
      } else {
        removed.add(result.number());
        expired += hasExpired ? 1 : 0;
      }
    }
    try {
      files.finish(page, removed).ifPresent(response::setNext);
    } catch (IOException e) {
      throw unavailable("update", e);
    }
    return response
        .setDone(removed.size() - expired + response.getUnconfirmedCount())
        .setExpired(expired)
        .build();
  }

  private SetAsideResponse.Builder response() {
    SetAsideResponse.Builder response = SetAsideResponse.newBuilder();
    if (request.getAction() == Action.LIST && !request.hasCursor()) {
      List<CrdtKey> keys = kept.list(selection::includes);
      response.addAllFoundNames(selection.namesAmong(keys.stream()));
      keys.forEach(key -> response.addKept(describe(key)));
    }
    return response;
  }

  private static SetAsideValue.Builder describe(ExportLine line, FilePage page) {
    return describe(line.key()).setPreview(line.preview()).setFile(page.file().toString());
  }

  private static SetAsideValue.Builder describe(CrdtKey key) {
    return SetAsideValue.newBuilder()
        .setFunction(key.object().function())
        .setObjectId(key.object().objectId())
        .setName(key.name())
        .setType(key.type().label());
  }

  private static UnavailableException unavailable(String verb, IOException cause) {
    return new UnavailableException(
        "cannot " + verb + " the files of the values that were set aside: " + cause
            + ". Check MISO_EXPORT_DIR, and repeat the command");
  }
}

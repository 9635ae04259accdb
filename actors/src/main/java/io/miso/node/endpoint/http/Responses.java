package io.miso.node.endpoint.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import io.miso.node.operation.PopLimit;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Builds successful responses within a size limit. */
record Responses(long requestBytes, LimitCounts refusals) {

  static HttpResponse ok(ByteString json) {
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, json);
  }

  /** Returns the response for a tree of bounded size. */
  static HttpResponse small(Object tree) {
    return ok(JsonWriter.line(tree));
  }

  /**
   * Builds the response for a result of any size.
   *
   * @param isSlow true to build it in the background instead of on the calling event loop
   * @param isApplied whether the request has changed data
   */
  CompletionStage<HttpResponse> of(Supplier<Object> tree, boolean isSlow, boolean isApplied) {
    return build(
        () -> ok(JsonWriter.line(tree, maxBytes()).orElseThrow(() -> tooLarge(isApplied))), isSlow);
  }

  /** Returns the limit for the pops among the operations of one request. It ignores escapes, so their response can be larger. */
  PopLimit popLimit(int operations) {
    return PopLimit.ofAll(maxBytes(), operations);
  }

  /** Like {@link #of}, but never fails for its size: a tree that is too large is replaced by one of bounded size. */
  CompletionStage<HttpResponse> ofEither(Object tree, Supplier<Object> bounded, boolean isSlow) {
    return build(
        () -> ok(JsonWriter.line(tree, maxBytes()).orElseGet(() -> JsonWriter.line(bounded))),
        isSlow);
  }

  /** Base64 and escapes make a value larger, and the largest value must remain readable. */
  private long maxBytes() {
    return 2 * requestBytes;
  }

  private static CompletionStage<HttpResponse> build(
      Supplier<HttpResponse> response, boolean isSlow) {
    return isSlow
        ? CompletableFuture.supplyAsync(response)
        : CompletableFuture.completedStage(response.get());
  }

  Problem tooLarge(boolean isApplied) {
    return new Problem(
        ProblemType.RESULT_TOO_LARGE,
        "",
        "the response exceeds " + maxBytes() + " bytes, twice the limit of a request "
            + refusals.refusedBy(Limit.REQUEST_BYTES) + "; read large collections with scan",
        isApplied ? Problem.Effect.APPLIED : Problem.Effect.NONE);
  }
}

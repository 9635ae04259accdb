package io.miso.node.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.http.javadsl.model.HttpResponse;
import io.miso.node.endpoint.http.IdempotencyKeys.Digest;
import io.miso.node.operation.UnsavedException;
import io.miso.node.settings.ClientMemory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class IdempotencyKeysTest {
  private static final long LIFETIME_MS = 1_000;

  private long nowMs;
  private int writes;
  private CompletableFuture<HttpResponse> outcome =
      CompletableFuture.completedFuture(HttpResponse.create());

  /** Holds two keys, and one per owner. */
  private final IdempotencyKeys keys = new IdempotencyKeys(
      new ClientMemory().open(2 * IdempotencyKeys.ENTRY_BYTES, IdempotencyKeys.ENTRY_BYTES),
      Duration.ofMillis(LIFETIME_MS),
      () -> nowMs);

  private CompletableFuture<HttpResponse> write(String key, String owner) {
    return keys.once("f", key, new Digest(0, 0), owner, () -> {
          writes++;
          return outcome;
        })
        .toCompletableFuture();
  }

  private int status(String key) {
    return write(key, "").join().status().intValue();
  }

  @Test
  void concurrentDuplicate_waitsForTheFirstResponseHoweverLongItTakes() {
    outcome = new CompletableFuture<>();
    CompletableFuture<HttpResponse> first = write("a", "");
    nowMs += 2 * LIFETIME_MS;
    CompletableFuture<HttpResponse> second = write("a", "");
    assertThat(second).isNotDone();

    outcome.complete(HttpResponse.create().withEntity("result"));

    assertThat(second.join().entity()).isEqualTo(first.join().entity());
    assertThat(writes).isOne();
  }

  @Test
  void fullStore_rejectsNewKeysUntilOthersExpire() {
    status("a");
    status("b");
    nowMs += LIFETIME_MS - 1;

    assertThatThrownBy(() -> status("c")).hasMessageContaining("is full");
    assertThat(status("a")).isEqualTo(200);
    assertThat(writes).isEqualTo(2);
    nowMs++;
    assertThat(status("c")).isEqualTo(200);
  }

  @Test
  void oneOwner_cannotFillTheStore() {
    assertThat(write("a", "first")).isCompleted();

    assertThatThrownBy(() -> write("b", "first").join()).hasMessageContaining("is full");
    assertThat(write("b", "second")).isCompleted();
  }

  @Test
  void rejectedWrite_freesItsKey_butAnAppliedOneDoesNot() {
    outcome = CompletableFuture.failedFuture(new Problem(ProblemType.BUSY, "later"));
    assertThat(status("a")).isEqualTo(429);
    outcome = CompletableFuture.failedFuture(new UnsavedException("the disk is full"));
    assertThat(status("a")).isEqualTo(500);

    assertThat(status("a")).isEqualTo(500);
    assertThat(writes).isEqualTo(2);
  }

  @Test
  void responseThatDoesNotFit_isNotKept_butItsKeyIs() {
    outcome =
        CompletableFuture.completedFuture(HttpResponse.create().withEntity("x".repeat(2_000)));
    assertThat(status("a")).isEqualTo(200);

    assertThat(status("a")).isEqualTo(409);
    assertThat(writes).isOne();
  }
}

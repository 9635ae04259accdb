package io.miso.node.endpoint.http;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import io.miso.node.identity.NodeClock;
import io.miso.node.settings.ClientMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the responses to writes by their {@code Idempotency-Key}, in memory. Thread-safe.
 *
 * <p>Invariant: a key whose write may have been applied stays for the whole lifetime. A full store therefore rejects new keys, and evicts none.
 */
final class IdempotencyKeys {
  static final Parameter<String> HEADER = Parameter.optional(
      "Idempotency-Key",
      JsonType.matching("[!-~]{1,255}", "1 to 255 ASCII characters without spaces"),
      "A unique value, such as a UUID. If the request is repeated with it, this node returns the first response and applies nothing.");

  /** The heap that an entry takes, with a response of up to {@link #SMALL_BODY_BYTES}. */
  static final int ENTRY_BYTES = 512;

  private static final int SMALL_BODY_BYTES = 128;
  private static final RawHeader REPLAYED = RawHeader.create("Idempotency-Replayed", "true");

  /** The first 128 bits of a SHA-256 hash. */
  record Digest(long high, long low) implements Comparable<Digest> {

    static Digest of(List<String> texts, ByteString body) {
      MessageDigest sha256;
      try {
        sha256 = MessageDigest.getInstance("SHA-256");
      } catch (NoSuchAlgorithmException e) {
        throw new AssertionError("every Java platform has SHA-256", e);
      }
      for (String text : texts) {
        sha256.update((text.length() + ":" + text).getBytes(StandardCharsets.UTF_8));
      }
      sha256.update((byte) ';');
      body.getByteBuffers().forEach(sha256::update);
      ByteBuffer hash = ByteBuffer.wrap(sha256.digest());
      return new Digest(hash.getLong(), hash.getLong());
    }

    /** Lets a hash map cope with keys that a client chose to collide. */
    @Override
    public int compareTo(Digest other) {
      return high == other.high ? Long.compare(low, other.low) : Long.compare(high, other.high);
    }
  }

  private static final class Entry {
    private final Digest key;
    private final Digest request;
    private final String owner;
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();
    private long bytes = ENTRY_BYTES;
    private long expiresMs;

    Entry(Digest key, Digest request, String owner) {
      this.key = key;
      this.request = request;
      this.owner = owner;
    }
  }

  private final ClientMemory.Account memory;
  private final Duration lifetime;
  private final NodeClock clock;
  private final Map<Digest, Entry> entries = new HashMap<>();

  /** The entries that have a response, in the order of their expiry. */
  private final Deque<Entry> completed = new ArrayDeque<>();

  /**
   * Creates an empty store.
   *
   * @param lifetime how long a key is kept after its response
   */
  IdempotencyKeys(ClientMemory.Account memory, Duration lifetime, NodeClock clock) {
    this.memory = memory;
    this.lifetime = lifetime;
    this.clock = clock;
  }

  /**
   * Performs a write, unless its key is known. A duplicate waits for the first response.
   *
   * @param owner the function in the caller's token; empty if there is none
   * @throws Problem if the key belongs to another request, or the store is full
   */
  CompletionStage<HttpResponse> once(
      String function,
      String key,
      Digest request,
      String owner,
      Supplier<CompletionStage<HttpResponse>> write) {
    Entry entry =
        new Entry(Digest.of(List.of(function, key), ByteString.emptyByteString()), request, owner);
    Entry first = claim(entry);
    if (first != null) {
      return first.response.thenApply(response -> response.addHeader(REPLAYED));
    }
    return CompletableFuture.completedStage(write)
        .thenCompose(Supplier::get)
        .handle((response, failure) ->
            failure == null ? keep(entry, response) : fail(entry, Problem.of(failure)));
  }

  /** Removes the expired keys. */
  synchronized void sweep() {
    long nowMs = clock.steadyMillis();
    while (!completed.isEmpty() && completed.element().expiresMs <= nowMs) {
      remove(completed.remove());
    }
  }

  /** Adds the entry and returns null, or returns the earlier entry for its key. */
  private synchronized @Nullable Entry claim(Entry entry) {
    sweep();
    Entry first = entries.get(entry.key);
    if (first != null) {
      if (!first.request.equals(entry.request)) {
        throw new Problem(
            ProblemType.IDEMPOTENCY_KEY_REUSED,
            "this Idempotency-Key was used with another method, path, condition or body; use a new key for each write");
      }
      return first;
    }
    if (!reserve(entry.owner, entry.bytes)) {
      throw new Problem(
          ProblemType.BUSY,
          "the memory for idempotency keys is full; retry later, or give the node more heap");
    }
    entries.put(entry.key, entry);
    return null;
  }

  private HttpResponse fail(Entry entry, Problem problem) {
    HttpResponse response = problem.response();
    if (!problem.isSafeToRepeat()) {
      return keep(entry, response);
    }
    remove(entry);
    entry.response.complete(response);
    return response;
  }

  private HttpResponse keep(Entry entry, HttpResponse response) {
    long bodyBytes = response.entity().getContentLengthOption().orElseThrow();
    boolean fits = complete(entry, Math.max(0, bodyBytes - SMALL_BODY_BYTES));
    entry.response.complete(fits ? response : Discarded.RESPONSE);
    return response;
  }

  /** Starts the entry's lifetime. Returns false if the extra bytes of its response do not fit. */
  private synchronized boolean complete(Entry entry, long extraBytes) {
    boolean fits = reserve(entry.owner, extraBytes);
    entry.bytes += fits ? extraBytes : 0;
    entry.expiresMs = clock.steadyMillis() + lifetime.toMillis();
    completed.add(entry);
    return fits;
  }

  private boolean reserve(String owner, long more) {
    return more == 0 || memory.take(owner, more) == ClientMemory.Outcome.TAKEN;
  }

  private synchronized void remove(Entry entry) {
    entries.remove(entry.key);
    memory.give(entry.owner, entry.bytes);
  }

  /** Holds the response that all entries without their own share. It is built at its first use. */
  private static final class Discarded {
    static final HttpResponse RESPONSE = new Problem(
            ProblemType.RESULT_TOO_LARGE,
            "",
            "the first request with this Idempotency-Key was applied, but its response was too large to keep",
            Problem.Effect.APPLIED)
        .response();
  }
}

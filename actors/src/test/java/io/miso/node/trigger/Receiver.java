package io.miso.node.trigger;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.codec.JsonText;
import io.miso.node.engine.types.ByteStrings;
import io.miso.node.identity.NodeClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** A simulated receiver. It processes a request at once, and its response takes a while. */
final class Receiver implements Webhooks {
  /** @param value as JSON; empty if there is none */
  record Seen(String id, String type, String key, String value) {}

  final List<Seen> accepted = new CopyOnWriteArrayList<>();
  final AtomicInteger requests = new AtomicInteger();
  final AtomicInteger maxInFlight = new AtomicInteger();
  volatile ToIntFunction<Seen> status = event -> 200;
  volatile String retryAfter = "";
  volatile int maxBatch = Integer.MAX_VALUE;
  volatile long delayMs = 20;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final NodeClock clock;

  Receiver(NodeClock clock) {
    this.clock = clock;
  }

  @Override
  public void post(Request request, Consumer<Verdict> answered) {
    Value body = member(JsonText.object("{\"body\":" + json(request) + "}"), "body");
    List<Seen> events = (body instanceof ArrayValue batch ? batch.elements() : List.of(body))
        .stream()
            .map(event -> new Seen(
                text(event, "id"),
                text(event, "type"),
                text(event, "subject"),
                text(member(event, "data"), "value")))
            .toList();
    boolean fits = !(body instanceof ArrayValue) || events.size() <= maxBatch;
    int worst = !fits ? 400 : events.stream().mapToInt(status).max().orElseThrow();
    if (worst == 200) {
      accepted.addAll(events);
    }
    requests.incrementAndGet();
    maxInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
    var unused = clock.after(delayMs, () -> {
      inFlight.decrementAndGet();
      answered.accept(Verdict.of(worst, retryAfter, clock.millis()));
    });
  }

  private static String json(Request request) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      request.body().writeTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static Value member(Value object, String name) {
    return ((ObjectValue) object).members().getOrDefault(name, Value.of(""));
  }

  private static String text(Value object, String name) {
    return new String(ByteStrings.bytes(member(object, name)), StandardCharsets.UTF_8);
  }

  List<Seen> of(String key) {
    return accepted.stream().filter(event -> event.key().equals(key)).toList();
  }

  List<String> values(String key) {
    return of(key).stream().map(Seen::value).toList();
  }

  /** Returns the values that remain for a receiver that ignores repeated ids. */
  List<String> firstValues(String key) {
    Set<String> ids = new HashSet<>();
    return of(key).stream()
        .filter(event -> ids.add(event.id()))
        .map(Seen::value)
        .toList();
  }
}

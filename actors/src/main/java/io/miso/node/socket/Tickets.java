package io.miso.node.socket;

import com.google.protobuf.ByteString;
import io.miso.node.identity.NodeClock;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Random secrets, each of which admits one direct connection. Thread-safe. */
final class Tickets<T> {

  static final int BYTES = 16;
  static final long VALID_MS = 10_000;

  /** Beyond this, the oldest ticket expires early. */
  static final int MAX_OPEN = 10_000;

  private record Issued<T>(T grant, long atMs) {}

  private final SecureRandom random = new SecureRandom();
  private final Map<ByteString, Issued<T>> open = new LinkedHashMap<>();
  private final NodeClock clock;

  Tickets(NodeClock clock) {
    this.clock = clock;
  }

  ByteString newSecret() {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  synchronized ByteString issue(T grant) {
    if (open.size() == MAX_OPEN) {
      open.remove(open.keySet().iterator().next());
    }
    ByteString ticket = newSecret();
    open.put(ticket, new Issued<>(grant, clock.steadyMillis()));
    return ticket;
  }

  /** Returns null if the ticket is unknown, used or expired. */
  synchronized @Nullable T redeem(ByteString ticket) {
    Issued<T> issued = open.remove(ticket);
    return issued == null || isExpired(issued) ? null : issued.grant();
  }

  synchronized void removeExpired() {
    open.values().removeIf(this::isExpired);
  }

  private boolean isExpired(Issued<T> issued) {
    return clock.steadyMillis() - issued.atMs() > VALID_MS;
  }
}

package io.miso.redis.tracking;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.ClientTracking;
import io.miso.grpc.replication.v1.ClientTracking.Mode;
import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.context.ServerContext;
import io.miso.redis.context.ValueSyntax;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The tracking tables of a node, by function. Only the event loop may use this. */
public final class Tracking {

  /** The limit for the tracked keys of all functions. Beyond it, the largest table invalidates its oldest keys. */
  static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private static final String MAX_KEYS = "tracking-table-max-keys";

  /** The estimated heap usage of a prefix's entries, without its text. */
  private static final int PREFIX_BYTES = 320;

  private static final class OfFunction {
    private final Set<Tracker> trackers = new HashSet<>();
    private final TrackedPrefixes prefixes = new TrackedPrefixes();
    private TrackedKeys keys = new TrackedKeys();
  }

  private final ServerContext context;
  private final LongFunction<@Nullable Client> clients;
  private final Map<String, OfFunction> functions = new HashMap<>();
  private long heapBytes;

  /** Takes a function that finds a client of this node by its id. */
  public Tracking(ServerContext context, LongFunction<@Nullable Client> clients) {
    this.context = context;
    this.clients = clients;
    context.config().define(MAX_KEYS, "1000000", ValueSyntax.integer(0, Long.MAX_VALUE));
    context.config().observe(MAX_KEYS, (function, value) -> enforceLimits(function));
    addFigure("clients", "tracking_clients", all -> all.trackers.size());
    addFigure("stats", "tracking_total_keys", all -> all.keys.size());
    addFigure("stats", "tracking_total_items", all -> all.keys.items());
    addFigure("stats", "tracking_total_prefixes", all -> all.prefixes.size());
  }

  private void addFigure(String section, String field, ToLongFunction<OfFunction> figure) {
    context.info().add(section, field, function -> {
      OfFunction all = functions.get(function);
      return all == null ? 0 : figure.applyAsLong(all);
    });
  }

  /** Returns true if no client tracks anything. */
  public boolean isEmpty() {
    return functions.isEmpty();
  }

  /** Throws unless the caller may turn tracking on with these options. */
  public void check(Call call, @Nullable Tracker current, TrackingOptions options) {
    if (current != null && (current.mode == Mode.BCAST) != (options.mode() == Mode.BCAST)) {
      throw switchError("BCAST mode on/off");
    }
    if (current != null
        && current.mode != options.mode()
        && current.mode != Mode.DEFAULT
        && options.mode() != Mode.DEFAULT) {
      throw switchError("OPTIN/OPTOUT mode");
    }
    options.checkPrefixes(current == null ? Set.of() : current.prefixes);
    call.reserve(options.prefixes().stream().mapToLong(Tracking::bytes).sum());
  }

  private static RedisException switchError(String subject) {
    return new RedisException(
        "ERR You can't switch " + subject
            + " before disabling tracking for this client, and then re-enabling it with a different mode.");
  }

  /** Turns tracking on for a client, or changes its options and adds prefixes. */
  public Tracker start(Client client, @Nullable Tracker current, TrackingOptions options) {
    Tracker tracker = current == null ? new Tracker(client, clients) : current;
    OfFunction all = functions.computeIfAbsent(client.function(), absent -> new OfFunction());
    all.trackers.add(tracker);
    tracker.configure(options);
    for (String prefix : options.prefixes()) {
      if (tracker.prefixes.add(prefix)) {
        all.prefixes.add(prefix, tracker);
        client.retain(bytes(prefix));
      }
    }
    return tracker;
  }

  /** Turns tracking off. The client's keys stay in the table until they change, a limit removes them, or the function's last tracker stops. */
  public void stop(Tracker tracker) {
    Client client = tracker.client();
    OfFunction all = of(client.function());
    for (String prefix : tracker.prefixes) {
      all.prefixes.remove(prefix, tracker);
      client.retain(-bytes(prefix));
    }
    tracker.end();
    all.trackers.remove(tracker);
    if (all.trackers.isEmpty()) {
      functions.remove(client.function());
      heapBytes -= all.keys.heapBytes();
      assert !functions.isEmpty() || heapBytes == 0 : heapBytes + " bytes belong to no table";
    }
  }

  /** Records the keys that a client has read. */
  public void read(Tracker tracker, Collection<Key> keys) {
    String function = tracker.client().function();
    TrackedKeys table = of(function).keys;
    change(table, () -> keys.forEach(key -> table.add(key, tracker)));
    enforceLimits(function);
  }

  /**
   * Notifies the clients that track changed keys.
   *
   * @param writer null if the cause is a peer, an SDK or expiry
   */
  public void changed(String function, Collection<Key> keys, @Nullable Client writer) {
    OfFunction all = functions.get(function);
    if (all != null) {
      change(all.keys, () -> keys.forEach(key -> all.keys.invalidate(key, writer)));
      all.prefixes.invalidate(keys, writer);
    }
  }

  /** Makes a function's clients drop their whole caches. */
  public void invalidateAll(String function) {
    OfFunction all = functions.get(function);
    if (all != null) {
      heapBytes -= all.keys.heapBytes();
      all.keys = new TrackedKeys();
      all.trackers.forEach(each -> each.invalidate(Reply.NULL));
    }
  }

  /** Returns the options of a client that moves to another node. Its keys do not move. */
  public static ClientTracking export(Tracker tracker) {
    ClientTracking.Builder state = ClientTracking.newBuilder()
        .setMode(tracker.mode)
        .setNoLoop(tracker.isNoLoop)
        .setIsCaching(tracker.cachingReplies > 0);
    tracker.prefixes.forEach(
        prefix -> state.addPrefixes(ByteString.copyFrom(prefix, StandardCharsets.ISO_8859_1)));
    return state.build();
  }

  /** Continues the tracking of a client that has moved here, and makes it drop its cache. */
  public Tracker restore(Client client, ClientTracking state) {
    List<String> prefixes = state.getPrefixesList().stream()
        .map(prefix -> prefix.toString(StandardCharsets.ISO_8859_1))
        .toList();
    Tracker tracker =
        start(client, null, new TrackingOptions(state.getMode(), 0, state.getNoLoop(), prefixes));
    tracker.cachingReplies = state.getIsCaching() ? 1 : 0;
    tracker.invalidate(Reply.NULL);
    return tracker;
  }

  private void enforceLimits(String function) {
    OfFunction own = functions.get(function);
    long maxKeys = Long.parseLong(context.config().get(function, MAX_KEYS));
    while (own != null && maxKeys > 0 && own.keys.size() > maxKeys) {
      change(own.keys, own.keys::invalidateOldest);
    }
    while (heapBytes > MAX_BYTES) {
      TrackedKeys largest = Collections.max(
              functions.values(), Comparator.comparingLong(all -> all.keys.heapBytes()))
          .keys;
      change(largest, largest::invalidateOldest);
    }
  }

  private void change(TrackedKeys table, Runnable change) {
    heapBytes -= table.heapBytes();
    change.run();
    heapBytes += table.heapBytes();
  }

  private OfFunction of(String function) {
    return requireNonNull(functions.get(function));
  }

  private static long bytes(String prefix) {
    return PREFIX_BYTES + (long) prefix.length();
  }
}

package io.miso.redis.tracking;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.ClientTracking.Mode;
import io.miso.redis.command.Client;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** The state of one client between {@code CLIENT TRACKING ON} and {@code OFF}. */
public final class Tracker {
  private static final Reply INVALIDATE = Reply.text("invalidate");
  private static final Reply MESSAGE = Reply.text("message");
  private static final Reply CHANNEL = Reply.text("__redis__:invalidate");
  private static final Reply REDIRECT_BROKEN = Reply.text("tracking-redir-broken");

  final Set<String> prefixes = new TreeSet<>();
  Mode mode = Mode.DEFAULT;
  long redirect;
  boolean isNoLoop;

  /** The number of replies for which {@code CLIENT CACHING} still applies. */
  int cachingReplies;

  private final LongFunction<@Nullable Client> clients;

  /** Null after the end of tracking. {@link TrackedKeys} can refer to this object for longer. */
  private @Nullable Client client;

  private boolean isRedirectBroken;

  Tracker(Client client, LongFunction<@Nullable Client> clients) {
    this.client = client;
    this.clients = clients;
  }

  public Mode mode() {
    return mode;
  }

  /** Returns the id of the client that gets the invalidations, or 0. */
  public long redirect() {
    return redirect;
  }

  /** Applies {@code CLIENT CACHING}, before its own reply. */
  public void setCaching() {
    cachingReplies = 2;
  }

  /** Reports the reply of a command or of a whole transaction. */
  public void replied() {
    cachingReplies = Math.max(0, cachingReplies - 1);
  }

  /**
   * Returns true if the keys that the client reads now are tracked.
   *
   * @param isCaching true if the running transaction has executed {@code CLIENT CACHING}
   */
  public boolean tracksReads(boolean isCaching) {
    boolean isException = isCaching || cachingReplies > 0;
    return mode == Mode.DEFAULT || mode == (isException ? Mode.OPTIN : Mode.OPTOUT);
  }

  void configure(TrackingOptions options) {
    mode = options.mode();
    redirect = options.redirect();
    isNoLoop = options.isNoLoop();
    isRedirectBroken = false;
  }

  Client client() {
    return requireNonNull(client, "tracking has ended");
  }

  void end() {
    client = null;
    prefixes.clear();
  }

  /** Returns true if the client has asked not to learn of a writer's changes. */
  boolean ignores(@Nullable Client writer) {
    return isNoLoop && writer != null && writer.equals(client);
  }

  /** @param keys an array, or null for all keys */
  void invalidate(Reply keys) {
    if (client == null) {
      return;
    }
    Client receiver = redirect == 0 ? client : clients.apply(redirect);
    if (receiver == null || !receiver.function().equals(client.function())) {
      isRedirectBroken = true;
      if (client.protocol() == 3) {
        client.push(new Reply.Push(List.of(REDIRECT_BROKEN, Reply.of(redirect))));
      }
    } else if (receiver.protocol() == 3) {
      receiver.push(new Reply.Push(List.of(INVALIDATE, keys)));
    } else if (redirect != 0 && receiver.isSubscriber()) {
      receiver.push(new Reply.Push(List.of(MESSAGE, CHANNEL, keys)));
    }
  }

  /** Returns the letters for {@code CLIENT LIST}. */
  public String listedFlags() {
    return "t" + (isRedirectBroken ? "R" : "") + (mode == Mode.BCAST ? "B" : "");
  }

  /** Returns the reply of {@code CLIENT TRACKINGINFO}. */
  public static Reply describe(@Nullable Tracker tracker) {
    List<String> flags = tracker == null ? List.of("off") : tracker.flags();
    Set<String> prefixes = tracker == null ? Set.of() : tracker.prefixes;
    return new ReplyMap()
        .put("flags", new Reply.Members(flags.stream().map(Reply::text).toList()))
        .put("redirect", tracker == null ? -1 : tracker.redirect)
        .put("prefixes", new Reply.Array(prefixes.stream().map(Reply::text).toList()))
        .reply();
  }

  private List<String> flags() {
    List<String> flags = new ArrayList<>(List.of("on"));
    if (mode != Mode.DEFAULT) {
      flags.add(mode.name().toLowerCase(Locale.ROOT));
    }
    if (cachingReplies > 0) {
      flags.add(mode == Mode.OPTIN ? "caching-yes" : "caching-no");
    }
    if (isNoLoop) {
      flags.add("noloop");
    }
    if (isRedirectBroken) {
      flags.add("broken_redirect");
    }
    return flags;
  }
}

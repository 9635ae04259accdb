package io.miso.redis.server;

import io.miso.node.identity.NodeId;
import io.miso.redis.command.Client;
import io.miso.redis.net.Connection;
import io.miso.redis.net.RequestHandler;
import io.miso.redis.relay.Guest;
import io.miso.redis.relay.Relay;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplySizes;
import io.miso.redis.tracking.Tracker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of one client. All methods run on the event loop. */
final class Session implements Client, RequestHandler {

  /** The modes of {@code CLIENT REPLY}. */
  enum ReplyMode {
    ON,
    OFF,
    /** The running command is {@code CLIENT REPLY SKIP}. */
    SKIP_NEXT,
    SKIP
  }

  static final Reply.Failure TOO_LARGE = new Reply.Failure(
      "ERR the reply does not fit into the client's output buffer (setting miso.redis.client-buffer)");

  final Connection connection;
  final ClientDetails details;
  private final long id;
  private final Server server;
  private final List<Runnable> resetActions = new ArrayList<>(0);
  private List<Reply> postponedPushes = new ArrayList<>(0);
  private long postponedBytes;
  private long retainedBytes;
  private Login login;
  private int protocol = 2;
  private int writtenDatabases;
  private boolean postponesPushes;
  private boolean closesAfterReply;
  int selected;
  ReplyMode replyMode = ReplyMode.ON;

  /** The command that has no reply yet. */
  @Nullable
  Execution running;

  /** The commands since {@code MULTI}; null outside a transaction. */
  @Nullable
  CommandQueue queue;

  /** Null unless {@code CLIENT TRACKING} is on. */
  @Nullable
  Tracker tracker;

  /** True if a client has redirected its invalidations to this one. */
  boolean isRedirectTarget;

  /** The tunnel to the primary, while that has this session's state. */
  @Nullable
  Relay relay;

  /** The tunnel from the client's own node, if that is another one. */
  @Nullable
  Guest guest;

  /** The name under which this node {@linkplain PopReplies stores} the reply to the latest pop; empty if there is none yet. */
  String popRecord = "";

  /** The name of the record for the latest tunnel, and the position in the output at which its replies start. */
  String relayedPopRecord = "";

  long relayedFrom;

  PopReceipts.@Nullable Receipt popReceipt;

  /** True if the last request that was relayed is a pop. */
  boolean hasRelayedPop;

  /** True while the next request waits for its function's primary. */
  boolean isHeld;

  /** True if the next request is for another node. It must not run there before the commands here are confirmed. */
  boolean movesAfterGate;

  /** The time for which the next request was blocked before it followed its primary. */
  long blockedMs;

  /** The primary that had the last command. */
  @Nullable
  NodeId servedBy;

  /** True if {@code INFO} has told the client that its function is not loading. */
  boolean hasSeenReady;

  /** How often a primary has recently returned the session, and the server's uptime at the last time. */
  int refusals;

  long refusedAt;

  Session(long id, Server server, Connection connection) {
    this.id = id;
    this.server = server;
    this.connection = connection;
    this.details = new ClientDetails(server.seconds());
    this.login = server.logins.anonymous();
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public String function() {
    return login.function();
  }

  @Override
  public int protocol() {
    return protocol;
  }

  void setProtocol(int version) {
    protocol = version;
  }

  @Override
  public String name() {
    return details.name;
  }

  @Override
  public String address() {
    return connection.remoteAddress();
  }

  @Override
  public boolean isOperator() {
    return server.logins.isOperator(login);
  }

  boolean authorizeOperator() {
    return server.logins.authorizeOperator(login);
  }

  Login login() {
    return login;
  }

  /** Changes the client's identity. Watches and subscriptions end if the function changes. */
  void logIn(Login next) {
    if (!next.function().equals(login.function())) {
      release();
      popRecord = "";
    }
    login = next;
    server.renew(next.function());
  }

  @Override
  public void push(Reply message) {
    connection.holdFor(server.gates.ofPush(function()));
    boolean fits = postponesPushes ? postpone(message) : connection.send(message, protocol);
    if (!fits) {
      connection.evict();
    }
  }

  /** Returns false if the postponed messages would exceed the client's limit. */
  private boolean postpone(Reply message) {
    int limit = server.context.settings().clientBufferBytes();
    postponedBytes += ReplySizes.of(message, limit);
    return postponedBytes <= limit && postponedPushes.add(message);
  }

  /** Makes messages wait for the next {@link #reply}. */
  void postponePushes() {
    postponesPushes = true;
  }

  /** Returns false if a reply may not fit into the output buffer. */
  boolean hasRoomFor(Reply reply) {
    int room = connection.spareOutputBytes();
    return reply instanceof Reply.Int
        || reply instanceof Reply.Status
        || ReplySizes.of(reply, room) <= room;
  }

  /** Sends the reply that ends a command. */
  void reply(Reply reply) {
    if (replyMode == ReplyMode.ON || isPush(reply)) {
      if (!connection.send(reply, protocol) && !connection.send(TOO_LARGE, protocol)) {
        connection.evict();
      }
    }
    if (replyMode == ReplyMode.SKIP_NEXT) {
      replyMode = ReplyMode.SKIP;
    } else if (replyMode == ReplyMode.SKIP) {
      replyMode = ReplyMode.ON;
    }
    if (tracker != null && queue == null) {
      tracker.replied();
    }
    sendPostponedPushes();
    if (closesAfterReply) {
      connection.closeAfterReplies();
    }
  }

  /** Closes the connection after the reply of the running command. */
  void closeAfterReply() {
    closesAfterReply = true;
  }

  private static boolean isPush(Reply reply) {
    return reply instanceof Reply.Push || reply instanceof Reply.Several;
  }

  void sendPostponedPushes() {
    postponesPushes = false;
    if (!postponedPushes.isEmpty()) {
      postponedPushes.forEach(this::push);
      postponedPushes = new ArrayList<>(0);
      postponedBytes = 0;
    }
  }

  @Override
  public void setSubscriptions(int channels, int patterns, int shardChannels) {
    details.channels = channels;
    details.patterns = patterns;
    details.shardChannels = shardChannels;
  }

  @Override
  public boolean isSubscriber() {
    return details.isSubscriber();
  }

  /** Returns true if the client expects messages while it sends nothing. */
  boolean isListener() {
    return details.isSubscriber() || details.isMonitor || tracker != null || isRedirectTarget;
  }

  /** Returns the id of the client that gets this one's invalidations, 0 for itself, or -1 without tracking. */
  long trackingRedirect() {
    return tracker == null ? -1 : tracker.redirect();
  }

  void stopTracking() {
    if (tracker != null) {
      server.tracking.stop(tracker);
      tracker = null;
    }
  }

  boolean isInSubscribedMode() {
    return protocol == 2 && details.isSubscriber();
  }

  @Override
  public void retain(long bytes) {
    retainedBytes += bytes;
    assert retainedBytes >= 0 : "released more than was retained";
  }

  long retainedBytes() {
    return retainedBytes;
  }

  @Override
  public void onReset(Runnable action) {
    resetActions.add(action);
  }

  @Override
  public int writtenDatabases() {
    return writtenDatabases;
  }

  @Override
  public void clearWrittenDatabases(int bits) {
    writtenDatabases &= ~bits;
  }

  void addWrittenDatabases(int bits) {
    writtenDatabases |= bits;
  }

  /** Leaves {@code MULTI}, and forgets the watched keys. */
  void endTransaction() {
    queue = null;
    server.watches.unwatch(this);
  }

  /** Returns to the state of a new connection. */
  void reset() {
    release();
    if (isAuthenticated()) {
      details.resetAt = server.seconds();
    }
    login = server.logins.anonymous();
    popRecord = "";
    protocol = 2;
    selected = 0;
    replyMode = ReplyMode.ON;
    details.reset();
  }

  /** Ends the transaction, tracking, monitoring and the subscriptions. */
  void release() {
    endTransaction();
    stopTracking();
    isRedirectTarget = false;
    List<Runnable> actions = List.copyOf(resetActions);
    resetActions.clear();
    actions.forEach(Runnable::run);
    setSubscriptions(0, 0, 0);
    writtenDatabases = 0;
    servedBy = null;
  }

  @Override
  public boolean isAuthenticated() {
    return login.mayRead();
  }

  @Override
  public long maxBulkBytes() {
    return server.maxBulkBytes(function());
  }

  @Override
  public boolean isReady() {
    return running == null
        && !isHeld
        && !(movesAfterGate && connection.awaitsGate())
        && (relay == null || relay.isReady());
  }

  @Override
  public boolean isRelayed() {
    return relay != null;
  }

  @Override
  public void turnEnded(boolean isInputOver, boolean hasBacklog) {
    if (relay == null && !isInputOver) {
      server.routing.follow(this);
    }
    if (relay != null) {
      relay.turnEnded(isInputOver, hasBacklog);
    }
  }

  @Override
  public boolean isBlocked() {
    return running != null && running.isBlocked();
  }

  @Override
  public void handle(byte[][] request) {
    movesAfterGate = false;
    server.dispatcher.dispatch(this, request);
  }

  @Override
  public long bufferedBytes() {
    return retainedBytes
        + details.labelBytes()
        + function().length()
        + (queue == null ? 0 : queue.bytes())
        + (running == null ? 0 : running.bytes())
        + (relay == null ? 0 : relay.bufferedBytes());
  }

  @Override
  public void repliesLost() {
    // A guest's own node asks for the record.
    if (guest == null && !popRecord.isEmpty()) {
      server.popReplies.recover(this, popRecord, connection.outputPosition());
    }
  }

  @Override
  public void closed() {
    if (running != null) {
      running.cancel();
    }
    if (relay != null) {
      relay.close();
    }
    release();
    assert retainedBytes == 0 : "a closed client still retains " + retainedBytes + " bytes";
    server.closed(this);
  }
}

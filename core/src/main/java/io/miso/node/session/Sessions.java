package io.miso.node.session;

import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Welcome;
import io.miso.node.engine.watch.SentEntries;
import io.miso.node.function.OpenClients;
import io.miso.node.function.OpenClients.Instance;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.SessionId;
import io.miso.node.security.Caller;
import io.miso.node.security.Guard;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.Shares;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, resumes and ends the sessions of a node. Thread-safe. */
public final class Sessions {
  private static final Logger log = LoggerFactory.getLogger(Sessions.class);
  private static final int PROTOCOL_VERSION = 1;

  /** The session that a stream was attached to, and the handshake response for the client. */
  record Begun(Session session, Welcome welcome) {}

  private final Supplier<NodeId> node;
  private final long incarnation;
  private final String name;
  private final String address;
  private final NodeSettings.Sessions settings;
  private final Names names;
  private final Limits limits;
  private final NodeOperations operations;
  private final Guard guard;
  private final Shares sessionsOf;
  private final Shares watchesOf;
  private final ClientMemory.Account referenceBudget;
  private final ClientMemory.Account sentEntriesBudget;
  private final NodeClock clock;
  private final LongSupplier ids;
  private final SessionsOnDisk disk;
  private final ToLongFunction<String> recordingEpoch;
  private final long begunMs;
  private final LimitCounts refusals;
  private final Map<SessionId, Session> sessions = new ConcurrentHashMap<>();

  private final OpenClients clients;

  /** The streams whose clients were asked to move and are still connected. */
  private final Set<Session.Stream> movingOut = ConcurrentHashMap.newKeySet();

  private final CompletableFuture<Void> movedOut = new CompletableFuture<>();
  private volatile boolean isLeaving;

  /**
   * After sessions have expired, the others can resume across a restart only if their clients know
   * a later commit than this. Reset to 0 once such a commit has been sent.
   */
  private long over;

  /**
   * Creates an instance without sessions.
   *
   * @param node returns the node's id, which changes if the node is removed or is a copy
   * @param address the address at which the node serves clients
   * @param guard decides which callers may open a session
   * @param ids returns unique random numbers
   * @param disk decides which sessions of an earlier process can resume
   * @param recordingEpoch returns the epoch of a function's primary, or -1 if its writes may run on another node
   */
  public Sessions(
      Supplier<NodeId> node,
      long incarnation,
      String address,
      NodeSettings settings,
      NodeOperations operations,
      Guard guard,
      NodeClock clock,
      LongSupplier ids,
      SessionsOnDisk disk,
      ToLongFunction<String> recordingEpoch,
      LimitCounts refusals) {
    this.recordingEpoch = recordingEpoch;
    this.node = node;
    this.incarnation = incarnation;
    this.name = settings.nodeName();
    this.address = address;
    this.settings = settings.sessions();
    this.names = new Names(settings.limits().nameBytes(), refusals);
    this.operations = operations;
    this.clients = new OpenClients(operations);
    this.guard = guard;
    this.sessionsOf = new Shares(settings.security().sessions());
    this.watchesOf = new Shares(settings.security().watches());
    long referenceBytes = Runtime.getRuntime().maxMemory() / 8;
    this.referenceBudget = refusals.clientMemory().open(referenceBytes, referenceBytes / 4 * 3);
    this.sentEntriesBudget = SentEntries.account(refusals.clientMemory());
    this.clock = clock;
    this.ids = ids;
    this.disk = disk;
    this.begunMs = clock.steadyMillis();
    this.refusals = refusals;
    this.limits = Limits.newBuilder()
        .setUnanswered(this.settings.unanswered())
        .setFrameBytes((int) settings.limits().requestBytes())
        .setReferences(this.settings.references())
        .setWatches(this.settings.watches())
        .setResumeMs((int) this.settings.resumeTime().toMillis())
        .build();
  }

  /** See {@link SessionsOnDisk#commit}. */
  LongSupplier commitOnDisk() {
    return disk.commit();
  }

  /** Returns true if a session's writes may have records on disk. A change of the primary does not end that, because a resent write must still find its record. */
  boolean recordsOnDisk(Session session) {
    return disk.commit().getAsLong() != 0 && session.epoch() >= 0;
  }

  Limits limits() {
    return limits;
  }

  /** Returns the counts of rejections by the session limits. */
  LimitCounts refusals() {
    return refusals;
  }

  ClientMemory.Account referenceBudget() {
    return referenceBudget;
  }

  ClientMemory.Account sentEntriesBudget() {
    return sentEntriesBudget;
  }

  Names names() {
    return names;
  }

  Guard guard() {
    return guard;
  }

  /** Returns the node's operations, restricted to the caller's permissions. */
  NodeOperations operations(Caller caller) {
    return guard.guarded(operations, () -> caller);
  }

  /** Returns the number of watches per function. */
  Shares watchesOf() {
    return watchesOf;
  }

  /** Returns the number of sessions, including those without a stream. */
  public int count() {
    return sessions.size();
  }

  /**
   * Resumes the requested session, or starts a new one.
   *
   * @throws SessionFault if the handshake is rejected
   */
  Begun open(Hello hello, Session.Stream stream) {
    if (isLeaving) {
      throw new SessionFault(SessionFault.Kind.LEAVING, "this node is shutting down");
    }
    if (hello.getProtocolVersion() != PROTOCOL_VERSION) {
      throw new SessionFault(
          SessionFault.Kind.PROTOCOL,
          "protocol_version: this node supports version " + PROTOCOL_VERSION + ", not "
              + hello.getProtocolVersion());
    }
    require("function", hello.getFunction());
    if (!hello.getReplica().isEmpty()) {
      require("replica", hello.getReplica());
    }
    if (!hello.getNodeName().isEmpty()) {
      require("node_name", hello.getNodeName());
    }
    @Nullable String refusal = guard.mayUse(stream.caller(), hello.getFunction());
    if (refusal != null) {
      throw new SessionFault(SessionFault.Kind.NOT_ALLOWED, refusal);
    }
    Optional<Session> resumed = resumed(hello, stream).filter(session -> session.attach(stream));
    Session session = resumed.orElseGet(() -> {
      String owner = guard.provenName(stream.caller());
      return begin(
          SessionId.of(ids.getAsLong(), hello.getFunction(), owner),
          hello,
          hello.getSequence(),
          stream);
    });
    clients.connected(session.instance());
    return new Begun(
        session,
        Welcome.newBuilder()
            .setToken(token(session).toBytes())
            .setResumed(resumed.isPresent())
            .setSequence(session.hasSequence())
            .setNode(NodeLabel.newBuilder()
                .setNodeId(session.node().hex())
                .setName(name)
                .setAddress(address))
            .setLimits(limits)
            .setRevision(StepCodec.REVISION)
            .setVariants(true)
            .build());
  }

  /** Ends a session at the client's request. */
  void end(Session session, Session.Stream by) {
    if (session.end(by)) {
      remove(session);
    }
  }

  void detach(Session session, Session.Stream ended) {
    session.detach(ended, clock.steadyMillis(), disk.commit().getAsLong());
    if (movingOut.remove(ended) && movingOut.isEmpty()) {
      movedOut.complete(null);
    }
  }

  OpenClients clients() {
    return clients;
  }

  /**
   * Rejects new streams during shutdown. Otherwise a client that was asked to move could return
   * over a connection that is still open, and all its operations would fail.
   */
  public void leave() {
    isLeaving = true;
  }

  /**
   * Asks all clients to reconnect to the node's next process. Completes once the clients that
   * support this have their responses and have disconnected. Must be called only once.
   */
  public CompletionStage<Void> moveOut() {
    sessions.values().forEach(session -> session.moveOut(movingOut::add));
    if (movingOut.isEmpty()) {
      movedOut.complete(null);
    }
    return movedOut;
  }

  /** Ends sessions that had no stream for too long, and renews the leases of the others. */
  public void sweep() {
    long sinceMs = clock.steadyMillis() - settings.resumeTime().toMillis();
    if (over > 0 && disk.commit().getAsLong() > over) {
      sessions.values().forEach(Session::tellCommit);
      over = 0;
    }
    for (Session session : sessions.values()) {
      session.expel(caller -> guard.leave(caller, session.instance().function()));
      if (session.expire(sinceMs)) {
        log.debug(
            "a session of function {} expired and can no longer be resumed",
            session.instance().function());
        disk.areOver(session.toldCommit());
        over = Math.max(over, session.toldCommit());
        remove(session);
      }
    }
    if (begunMs <= sinceMs && disk.endEarlier()) {
      operations.retainSessions(id -> sessions.containsKey(id) || sessions.containsKey(id.twin()));
    }
    clients.renewLeases();
  }

  /**
   * Finds the session to resume. The token is not enough: the function and the caller must match,
   * too.
   */
  private Optional<Session> resumed(Hello hello, Session.Stream stream) {
    return SessionToken.of(hello.getResume())
        // The former id may belong to another copy of this node.
        .filter(token -> token.node().equals(node.get()))
        // Without the replicas' records, only this process's slots recognize a resent write.
        .filter(token -> (token.hasSequence() && token.incarnation() == incarnation)
            || (token.epoch() >= 0
                && token.epoch() == recordingEpoch.applyAsLong(hello.getFunction())))
        .flatMap(token -> token.incarnation() == incarnation
            ? Optional.ofNullable(sessions.get(token.session()))
            : ofEarlierProcess(token, hello, stream))
        .filter(session -> session.node().equals(node.get()))
        .filter(Session::recognizesResentWrites)
        .filter(session -> session.instance().function().equals(hello.getFunction()))
        .filter(session -> session.owner().equals(guard.provenName(stream.caller())));
  }

  /**
   * Resumes a session of an earlier process, whose operations are recorded with the replicas on
   * disk. The client may resume twice if the first Welcome was lost.
   */
  private synchronized Optional<Session> ofEarlierProcess(
      SessionToken token, Hello hello, Session.Stream stream) {
    if (!disk.goOn(token.incarnation(), hello.getCommit())
        || !token.session().isOf(hello.getFunction(), guard.provenName(stream.caller()))) {
      return Optional.empty();
    }
    Session known = sessions.get(token.session());
    return Optional.of(
        known == null ? begin(token.session(), hello, token.hasSequence(), stream) : known);
  }

  private SessionToken token(Session session) {
    return new SessionToken(
        session.node(), incarnation, session.id(), session.hasSequence(), session.epoch());
  }

  private Session begin(SessionId id, Hello hello, boolean hasSequence, Session.Stream stream) {
    if (sessions.size() >= settings.most()) {
      throw new SessionFault(
          SessionFault.Kind.LIMIT,
          "session limit reached: this node has " + settings.most() + " sessions "
              + refusals.refusedBy(Limit.SESSIONS));
    }
    Caller caller = stream.caller();
    String owner = guard.provenName(caller);
    if (!sessionsOf.take(owner, 1)) {
      throw new SessionFault(
          SessionFault.Kind.LIMIT,
          "session limit reached: this function has " + sessionsOf.most()
              + " sessions on this node " + refusals.refusedBy(Limit.SESSIONS_PER_FUNCTION));
    }
    // A read-only caller must not be able to pose as a named instance of the function.
    String replica = hello.getReplica().isEmpty() || !guard.mayChange(caller, hello.getFunction())
        ? String.format("session-%016x", id.low())
        : hello.getReplica();
    Session session = new Session(
        id,
        node.get(),
        new Instance(hello.getFunction(), replica, hello.getNodeName(), ""),
        owner,
        hasSequence,
        recordingEpoch.applyAsLong(hello.getFunction()));
    session.attach(stream);
    sessions.put(session.id(), session);
    clients.opened(session.instance());
    return session;
  }

  private void remove(Session session) {
    sessions.remove(session.id());
    Instance instance = session.instance();
    sessionsOf.give(session.owner(), 1);
    operations.sessionOver(instance.function(), session.id());
    if (session.hasSequence()) {
      operations.sessionOver(instance.function(), session.id().twin());
    }
    clients.closed(instance);
  }

  private void require(String field, String name) {
    names.faultOf(name).ifPresent(fault -> {
      throw new SessionFault(SessionFault.Kind.INVALID, field + ": " + fault);
    });
  }

  /**
   * Names a session and the node that has it. It is opaque to clients. A session with a sequence has a
   * token that is one byte longer, so that a node without sequences does not resume it. The epoch is omitted if it is 0, as in release 0.4.
   */
  record SessionToken(
      NodeId node, long incarnation, SessionId session, boolean hasSequence, long epoch) {
    private static final int BYTES = 5 * Long.BYTES;

    /** Parses a token. Returns empty if the bytes are not one. */
    static Optional<SessionToken> of(ByteString bytes) {
      boolean hasEpoch = bytes.size() >= BYTES + Long.BYTES;
      int size = bytes.size() - (hasEpoch ? Long.BYTES : 0);
      if (size != BYTES && size != BYTES + 1) {
        return Optional.empty();
      }
      ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
      return Optional.of(new SessionToken(
          new NodeId(buffer.getLong(), buffer.getLong()),
          buffer.getLong(),
          new SessionId(buffer.getLong(), buffer.getLong()),
          size > BYTES,
          hasEpoch ? buffer.getLong() : 0));
    }

    ByteString toBytes() {
      ByteBuffer buffer = ByteBuffer.allocate(
              BYTES + (epoch == 0 ? 0 : Long.BYTES) + (hasSequence ? 1 : 0))
          .putLong(node.high())
          .putLong(node.low())
          .putLong(incarnation)
          .putLong(session.high())
          .putLong(session.low());
      if (epoch != 0) {
        buffer.putLong(epoch);
      }
      return ByteString.copyFrom(buffer.rewind());
    }
  }
}

package io.miso.redis.net;

import io.miso.node.operation.ReplyGate;
import io.miso.redis.resp.ByteQueue;
import io.miso.redis.resp.ProtocolException;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyWriter;
import io.miso.redis.resp.RequestParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client's connection with its buffers. All methods run on the event loop. */
public final class Connection {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** Other connections get their turn after this many requests. */
  private static final int REQUESTS_PER_TURN = 1024;

  /** They also get it after this time. A pipeline of slow scripts would otherwise keep the loop from reading its peers' heartbeats. */
  private static final long MAX_TURN_MS = 50;

  /** The JDK copies a whole heap buffer for each write, even if the socket takes only a part. */
  private static final int WRITE_BYTES = 256 * 1024;

  private static final int MAX_READ_AHEAD_BYTES = 256 * 1024;

  /** A pipeline pauses this far ahead of its held replies. Replies to writes are too short for the output's limit to keep it from outrunning a standby. */
  private static final int MAX_UNCONFIRMED_INPUT_BYTES = 1024 * 1024;

  /** The estimated heap usage of an idle client: its socket, parser, session and login. */
  private static final int BASE_BYTES = 2048;

  /** A client that only writes for this long, although both buffers are full, would wait forever. */
  private static final int MAX_STALLED_SECONDS = 10;

  private static final Reply PIPELINE_TOO_LONG = new Reply.Failure(
      "ERR the pipeline is too long (setting miso.redis.client-buffer), so this command and all later ones were not executed."
          + " Send shorter pipelines, or read replies while sending");

  private static final Reply NOT_DURABLE = new Reply.Failure(
      "MISCONF the node cannot write to its disk, so the result of the last commands is unknown");

  private final Connections owner;
  private final Endpoint endpoint;
  private final ByteQueue input = new ByteQueue();
  private final ByteQueue output = new ByteQueue();
  private final HeldReplies held = new HeldReplies();
  /** Requests that were parsed and not executed. They precede the input. */
  private final Deque<byte[][]> unread = new ArrayDeque<>(0);

  private final ReplyWriter writer;
  private final RequestHandler handler;
  private final RequestParser parser;

  /** The limit for a request and for the output. It changes only between commands, so a reply that was checked still fits. */
  private int maxBytes;

  private long accountedBytes;
  private long unreadBytes;
  private long parsedRequests;
  private long receivedBytes;
  private long sentBytes;
  private long deliveredBytes;
  private long sentBeforeRequest = -1;

  /** The reply to a malformed request. It follows the replies to all earlier ones. */
  private @Nullable Reply protocolError;

  private int stalledSeconds;
  private boolean hasDiscardedInput;
  private boolean hasLostReplies;
  private boolean awaitsLastReply;
  private boolean isScheduled;
  private boolean isServing;

  /** True if the input may contain complete requests. */
  private boolean hasBacklog;

  private boolean isAheadOfGate;

  /** True if the latest request did not wait for the reply to the one before. */
  private boolean isPipelined;

  private boolean requiresReader;
  private boolean hasClientClosed;
  private boolean isInputOver;
  private boolean isClosing;
  private boolean isClosed;

  Connection(Connections owner, Endpoint endpoint) throws IOException {
    this.owner = owner;
    this.endpoint = endpoint;
    this.maxBytes = owner.maxClientBytes();
    this.writer = new ReplyWriter(output, maxBytes);
    endpoint.attach(this);
    this.handler = owner.newHandler(this);
    this.parser = new RequestParser(handler, maxBytes);
  }

  public RequestHandler handler() {
    return handler;
  }

  public String remoteAddress() {
    return endpoint.remoteAddress();
  }

  public String localAddress() {
    return endpoint.localAddress();
  }

  /** Returns true if the connection sends no further replies. */
  public boolean isClosing() {
    return isClosing;
  }

  public boolean isClosed() {
    return isClosed;
  }

  public int inputBytes() {
    return input.size();
  }

  public int outputBytes() {
    return output.size();
  }

  /** Returns the size of the largest reply that fits into the output buffer now. */
  public int spareOutputBytes() {
    return maxBytes - output.size();
  }

  public long receivedBytes() {
    return receivedBytes;
  }

  public long sentBytes() {
    return sentBytes;
  }

  /** Like {@link #sentBytes}, without output that the endpoint may still buffer. */
  public long deliveredBytes() {
    return deliveredBytes;
  }

  /** Until the next request, drops the output if the client has closed its end. A write would succeed, although the client may never read it. A pipeline keeps its replies. */
  public void requireReader() {
    requiresReader = !isPipelined;
  }

  /** Returns the size of all output so far, sent or not. */
  public long outputPosition() {
    return sentBytes + output.size();
  }

  /** Returns the heap usage of this connection, as of its last turn. */
  public long bufferedBytes() {
    return accountedBytes;
  }

  /** Makes all further output wait for a gate, which is asked at the end of the turn. Replies during a long script contain no data, and do not wait. */
  public void holdFor(@Nullable ReplyGate gate) {
    if (gate != null && !isClosing && !owner.isPolling()) {
      held.add(gate, outputPosition(), inputPosition());
    }
  }

  /** Asks the gates for the output so far. Must not run within a command. */
  public void askGates() {
    if (!held.isEmpty()) {
      held.ask(() -> owner.context().execute(() -> serve(false)));
    }
  }

  /** Returns true while a gate has yet to confirm earlier commands. Each answer of a gate causes a turn. */
  public boolean awaitsGate() {
    return !held.isEmpty();
  }

  /** Queues a reply. Returns false if it does not fit into the output buffer. */
  public boolean send(Reply reply, int protocol) {
    if (isClosing) {
      return true;
    }

    boolean fits = writer.write(reply, protocol);

    if (!isServing) {
      resume();
      account();
    }
    return fits;
  }

  /** Queues replies that another node has encoded. They wait only for the replies before them. */
  public void forward(ByteBuffer replies) {
    if (!isClosing) {

      output.add(replies);
      resume();
      account();
    }
  }

  /** Returns true unless much output waits for the client. */
  public boolean hasRoomForReplies() {
    return output.size() < maxQueuedBytes();
  }

  /** Returns false if replies were dropped, because their gate has failed. */
  public boolean hasAllReplies() {
    return !hasLostReplies;
  }

  /** Returns the number of requests that were read from the endpoint. */
  public long parsedRequests() {
    return parsedRequests;
  }

  /** Makes a request the next one that the handler gets. */
  public void unread(byte[][] request) {
    unread.addFirst(request);
    unreadBytes += RequestParser.heapBytes(request);
    hasBacklog = true;
  }

  /** Removes and returns the next request that was passed to {@link #unread}, or null. */
  public byte @Nullable [][] pollUnread() {
    byte[][] request = unread.poll();
    unreadBytes -= request == null ? 0 : RequestParser.heapBytes(request);
    return request;
  }

  public boolean hasUnread() {
    return !unread.isEmpty();
  }

  /** Schedules a turn, which handles waiting requests and sends the output. */
  public void resume() {
    if (!isScheduled) {
      isScheduled = true;
      owner.context().execute(() -> {
        isScheduled = false;
        serve(false);
      });
    }
  }

  /** Ignores further requests, and closes the connection once the queued replies are sent. */
  public void closeAfterReplies() {
    if (protocolError != null) {
      send(protocolError, 2);
    }
    isClosing = true;
    resume();
  }

  /** Like {@link #closeAfterReplies}, with one more encoded reply, which may be empty. The stage must not fail. */
  public void closeAfter(CompletionStage<ByteBuffer> lastReply) {
    isClosing = true;
    awaitsLastReply = true;
    lastReply.thenAccept(reply -> owner.context().execute(() -> {
      awaitsLastReply = false;
      if (!isClosed) {
        output.add(reply);
        serve(false);
      }
    }));
  }

  /** Handles the requests that have arrived, sends their replies, and closes the connection. */
  void drain() {
    serve(wantsInput());
    isInputOver = true;
    resume();
  }

  /** Takes a turn outside the loop's own polling, unless a command is waiting: ending that one would use the engine. */
  void poll() {
    if (handler.isReady()) {
      serve(wantsInput());
    }
  }

  /** Ends the deadlock with a client that reads only after it has sent more than the buffers hold. Runs once per second. */
  void checkProgress() {
    if (!isWaitingForReader()) {
      return;
    }
    stalledSeconds++;
    // The selector reports a writable socket only after a slow reader has freed much of its buffer.
    serve(false);
    if (stalledSeconds < MAX_STALLED_SECONDS) {
      return;
    }
    stalledSeconds = 0;
    if (!isClosing && !handler.isRelayed() && send(PIPELINE_TOO_LONG, 2)) {
      owner.refusedPipeline();
      hasDiscardedInput = true;
      closeAfterReplies();
    } else if (isClosing && !hasSendableOutput()) {
      // The client has all replies, and has not closed its socket yet.
      abort();
    } else {
      evict();
    }
  }

  private boolean isWaitingForReader() {
    return isClosing
        ? hasDiscardedInput && !expectsOutput()
        : (handler.isReady() || handler.isRelayed())
            && Math.min(input.size(), output.size()) >= maxQueuedBytes()
            && hasSendableOutput();
  }

  /** Returns the size of the consumed input. It is exact only between turns. */
  private long inputPosition() {
    return receivedBytes - input.size();
  }

  private boolean expectsOutput() {
    return awaitsLastReply || !held.isEmpty();
  }

  private int sendableBytes() {
    return held.isEmpty() ? output.size() : (int) (held.from() - sentBytes);
  }

  private boolean hasSendableOutput() {
    return sendableBytes() > 0 || endpoint.hasUnsentBytes();
  }

  /** Takes a turn, because the endpoint has input or has room for output. */
  public void ready(boolean isReadable) {
    serve(wantsInput() && isReadable);
  }

  /** Handles the requests that have arrived, and sends the output. */
  private void serve(boolean reads) {
    if (isClosed) {
      return;
    }
    isServing = true;
    updateLimit();
    try {
      releaseHeldReplies();
      isAheadOfGate = held.unconfirmedInput(inputPosition()) > MAX_UNCONFIRMED_INPUT_BYTES;
      boolean checksReader = requiresReader && hasSendableOutput() && (wantsInput() || isDrained());
      handleInput(reads || checksReader ? read() : owner.noInput());
      if (requiresReader && hasClientClosed && !hasBacklog && hasSendableOutput()) {
        abort();
      }
      if (!isClosed) {
        flush();
        endTurn();
        planNextTurn();
      }
    } catch (IOException e) {
      LOG.debug("the connection of Redis client {} failed: {}", remoteAddress(), e.toString());
      abort();
    } catch (RuntimeException | Error e) {
      abort();
      throw e;
    } finally {
      isServing = false;
    }
    enforceMemoryLimit();
  }

  /** Returns true if only a {@link #drain} has ended the input, and all of it is handled. */
  private boolean isDrained() {
    return isInputOver && !hasClientClosed && !hasBacklog;
  }

  private void endTurn() {
    if (!isClosing) {
      handler.turnEnded(isInputOver || protocolError != null, hasBacklog);
    }
    if (protocolError != null && !handler.isRelayed() && unread.isEmpty() && handler.isReady()) {
      closeAfterReplies();
    }
  }

  private void updateLimit() {
    maxBytes = owner.maxClientBytes();
    writer.setMaxBytes(maxBytes);
    parser.setMaxRequestBytes(maxBytes);
  }

  private ByteBuffer read() throws IOException {
    ByteBuffer received = owner.readBuffer().clear();
    hasClientClosed = !endpoint.read(received);
    isInputOver |= hasClientClosed;
    receivedBytes += received.position();
    owner.statistics().inputBytes.add(received.position());
    return received.flip();
  }

  private void handleInput(ByteBuffer received) {
    if (isClosing) {
      hasDiscardedInput |= received.hasRemaining();
      input.discard();
    } else if (input.isEmpty()) {
      handleRequests(received);
      if (!isClosing) {
        input.add(received);
      }
    } else {
      input.add(received);
      ByteBuffer queued = input.head(input.size());
      handleRequests(queued);
      input.removeFirst(isClosing ? input.size() : input.size() - queued.remaining());
    }
  }

  private void handleRequests(ByteBuffer bytes) {
    try {
      // Verifying a token takes as long as many commands.
      int turn = handler.isAuthenticated() ? REQUESTS_PER_TURN : 1;
      long endMs = owner.steadyMillis() + MAX_TURN_MS;
      for (int left = turn; left > 0 && acceptsRequests(); left--) {
        byte[][] request = unread.isEmpty() ? parse(bytes) : pollUnread();
        if (request == null) {
          hasBacklog = false;
          return;
        }
        requiresReader = false;
        handler.handle(request);
        if (owner.steadyMillis() >= endMs) {
          break;
        }
      }
      hasBacklog = bytes.hasRemaining() || !unread.isEmpty();
    } catch (ProtocolException e) {
      owner.statistics().countError(String.valueOf(e.getMessage()));
      protocolError = e.reply();
    }
  }

  private byte @Nullable [][] parse(ByteBuffer bytes) throws ProtocolException {
    byte[][] request = protocolError == null ? parser.next(bytes) : null;
    if (request != null) {
      parsedRequests++;
      isPipelined = hasBacklog || sentBytes == sentBeforeRequest;
      sentBeforeRequest = sentBytes;
    }
    return request;
  }

  /** Many clients write a whole pipeline before they read, so unread output pauses requests only when a lot of it has accumulated. */
  private boolean acceptsRequests() {
    return !isClosing && !isAheadOfGate && handler.isReady() && hasRoomForReplies();
  }

  /** A blocked client is still read, so that its disconnection is noticed. So is a closing one, which may read only after it has sent everything. */
  private boolean wantsInput() {
    return !isClosed
        && !isInputOver
        && (isClosing || protocolError == null)
        && (isClosing || !hasBacklog || (!acceptsRequests() && input.size() < maxInputBytes()));
  }

  /** A wait for the disk or a peer ends by itself, so the rest of a long pipeline stays with the client instead of filling the heap. */
  private int maxInputBytes() {
    boolean waitsForNode = !handler.isBlocked() && !handler.isRelayed() && hasRoomForReplies();
    return waitsForNode ? Math.min(MAX_READ_AHEAD_BYTES, maxQueuedBytes()) : maxQueuedBytes();
  }

  private int maxQueuedBytes() {
    return handler.isAuthenticated() ? maxBytes / 2 : Connections.READ_BYTES;
  }

  private void flush() throws IOException {
    askGates();
    boolean hasMore = hasSendableOutput();
    while (hasMore) {
      int count = Math.min(sendableBytes(), WRITE_BYTES);
      ByteBuffer bytes = output.head(count);
      endpoint.write(bytes);
      int sent = count - bytes.remaining();
      output.removeFirst(sent);
      sentBytes += sent;
      stalledSeconds = sent > 0 ? 0 : stalledSeconds;
      owner.statistics().outputBytes.add(sent);
      hasMore = !bytes.hasRemaining() && sendableBytes() > 0;
    }
    if (!endpoint.hasUnsentBytes()) {
      deliveredBytes = sentBytes;
    }
  }

  /** Every turn checks the gates, because the loop runs no tasks during a long script. */
  private void releaseHeldReplies() {
    ReplyGate failed = held.release();
    if (failed != null) {
      output.truncate(sendableBytes());
      held.clear();
      hasLostReplies = true;
      isClosing = true;
      // After a failover, clients must reconnect, and would take an error for a refusal.
      if (failed.equals(owner.context().node().databases().diskGate())) {
        writer.write(NOT_DURABLE, 2);
      } else {
        handler.repliesLost();
      }
    }
  }

  private void planNextTurn() throws IOException {
    if (isInputOver
        && !handler.isRelayed()
        && (handler.isBlocked() || (handler.isReady() && !hasBacklog))) {
      isClosing = true;
    }
    if (isClosing && output.isEmpty() && !expectsOutput() && !endpoint.hasUnsentBytes()) {
      endpoint.shutdown();
      if (isInputOver || !hasDiscardedInput) {
        abort();
        return;
      }
      // Closing a socket with unread input resets it, and the client would lose the last replies.
      endpoint.shutdownOutput();
    }
    endpoint.watch(wantsInput(), hasSendableOutput());
    if (hasBacklog && acceptsRequests()) {
      resume();
    }
  }

  /** Counts this client's memory, and frees that of the largest clients if all together hold too much. Must not run within a command. */
  public void enforceMemoryLimit() {
    account();
    owner.releaseEvicted();
  }

  private void account() {
    long bytes = isClosed
        ? 0
        : BASE_BYTES
            + parser.bufferedBytes()
            + unreadBytes
            + held.heapBytes()
            + handler.bufferedBytes()
            + endpoint.bufferedBytes()
            + input.capacity()
            + output.capacity();
    if (bytes != accountedBytes) {
      long growth = bytes - accountedBytes;
      accountedBytes = bytes;
      owner.account(growth);
    }
  }

  /** Closes the connection because of a limit on buffers. The handler learns of it after the running command, as the caller may be iterating over clients. */
  public void evict() {
    if (close()) {
      owner.evicted(handler);
    }
  }

  /** Closes the connection at once. */
  public void abort() {
    if (close()) {
      handler.closed();
    }
  }

  /** Returns false if the connection was already closed. */
  private boolean close() {
    if (isClosed) {
      return false;
    }
    isClosed = true;
    isClosing = true;
    endpoint.close();
    unread.clear();
    input.discard();
    output.discard();
    parser.reset();
    held.clear();
    owner.closed(this);
    account();
    return true;
  }
}

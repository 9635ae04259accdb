package io.miso.node.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.miso.grpc.replication.v1.CallFrame;
import io.miso.grpc.replication.v1.CallMessage;
import io.miso.node.primary.PeerLink;
import io.miso.node.settings.ClientMemory;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The messages about calls on one stream, in order. They travel in small frames and within a window, so that they neither delay nor overflow the stream. */
final class CallChannel {
  /** Fits the lowest limit for frames that a peer can have. */
  static final int FRAME_BYTES = 32 << 10;

  private static final int PART_BYTES = 4;

  /** The estimated heap usage of a queued message, without its content. */
  private static final int MESSAGE_BYTES = 64;

  /** Deeper than the deepest value in the deepest map. */
  private static final int MAX_NESTING = 400;

  private final Consumer<CallFrame> stream;
  private final ClientMemory.Account memory;
  private final long maxMessageBytes;
  private final Deque<ByteString> unsent = new ArrayDeque<>();
  private ByteString unfinished = ByteString.EMPTY;
  private long heldBytes;
  private int framesInFlight;
  private int handledFrames;

  CallChannel(Consumer<CallFrame> stream, ClientMemory.Account memory, long maxMessageBytes) {
    this.stream = stream;
    this.memory = memory;
    this.maxMessageBytes = maxMessageBytes;
  }

  /** Queues a message for the next {@link #flush}. */
  void add(CallMessage message) {
    unsent.add(message.toByteString());
    hold((long) message.getSerializedSize() + MESSAGE_BYTES);
  }

  /** Sends what the window allows. */
  void flush() {
    while (!unsent.isEmpty() && framesInFlight < PeerLink.WINDOW_CALL_FRAMES) {
      framesInFlight++;
      send(nextFrame());
    }
    if (handledFrames >= PeerLink.WINDOW_CALL_FRAMES / 4) {
      send(CallFrame.newBuilder());
    }
  }

  private CallFrame.Builder nextFrame() {
    CallFrame.Builder frame = CallFrame.newBuilder();
    int free = FRAME_BYTES;
    while (free > 0 && !unsent.isEmpty()) {
      ByteString part = unsent.remove();
      if (part.size() > free) {
        unsent.addFirst(part.substring(free));
        part = part.substring(0, free);
        frame.setIsUnfinished(true);
      } else {
        hold(-MESSAGE_BYTES);
      }
      frame.addParts(part);
      hold(-part.size());
      free -= part.size() + PART_BYTES;
    }
    return frame;
  }

  private void send(CallFrame.Builder frame) {
    stream.accept(frame.setHandled(handledFrames).build());
    handledFrames = 0;
  }

  /**
   * Returns the messages that a frame completes.
   *
   * @throws IOException if the peer has violated the protocol
   */
  List<CallMessage> receive(CallFrame frame) throws IOException {
    if (frame.getHandled() < 0 || frame.getHandled() > framesInFlight) {
      throw new IOException("it confirms frames that were not sent");
    }
    if (heldBytes > 2 * memory.maxBytes()) {
      throw new IOException("it sends more than this node can hold");
    }
    framesInFlight -= frame.getHandled();
    handledFrames += frame.getPartsCount() > 0 ? 1 : 0;
    List<CallMessage> messages = new ArrayList<>();
    for (int i = 0; i < frame.getPartsCount(); i++) {
      unfinished = unfinished.concat(frame.getParts(i));
      hold(frame.getParts(i).size());
      if (unfinished.size() > maxMessageBytes) {
        throw new IOException("a message has more than " + maxMessageBytes + " bytes");
      }
      if (i < frame.getPartsCount() - 1 || !frame.getIsUnfinished()) {
        CodedInputStream input = unfinished.newCodedInput();
        input.setRecursionLimit(MAX_NESTING);
        messages.add(CallMessage.parseFrom(input));
        hold(-unfinished.size());
        unfinished = ByteString.EMPTY;
      }
    }
    return messages;
  }

  void close() {
    unsent.clear();
    unfinished = ByteString.EMPTY;
    hold(-heldBytes);
  }

  private void hold(long bytes) {
    heldBytes += bytes;
    memory.add(bytes);
  }
}

package io.miso.node.voting;

import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.grpc.replication.v1.ArbiterEntry;
import io.miso.grpc.replication.v1.ArbiterRequest;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.UnavailableException;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node's access to the voters of its site. Without MISO_VOTERS, it has no actor and sends nothing. Thread-safe. */
public final class Voting implements Arbiter {
  private static final String NO_VOTERS = "this node runs without MISO_VOTERS";

  private final NodeClock clock;
  private final @Nullable Mailbox<Consumer<VoterCore>> core;
  private final AtomicReference<VotersStatus> status = new AtomicReference<>(
      VotersStatus.newBuilder().setFault("this node is starting").build());

  /** Starts the voter's actor as a child of the calling one. */
  public Voting(VoterScope scope, Runner<?> parent) {
    this.clock = scope.clock();
    this.core = scope.configured().isEmpty()
        ? null
        : parent.<Consumer<VoterCore>>startVital(
            "voter", runner -> new VoterCore(scope, status::set, runner));
  }

  @Override
  public void compareAndSet(
      String key, long expectedVersion, ByteString value, Consumer<Entry> current) {
    submit(
        ArbiterRequest.newBuilder()
            .setWrite(ArbiterEntry.newBuilder()
                .setKey(key)
                .setVersion(expectedVersion + 1)
                .setValue(value))
            .build(),
        current);
  }

  @Override
  public void read(String key, Consumer<Entry> current) {
    submit(ArbiterRequest.newBuilder().setRead(key).build(), current);
  }

  private void submit(ArbiterRequest request, Consumer<Entry> current) {
    if (!RequestRouter.isWithinLimit(request)) {
      throw new IllegalArgumentException(
          "a key and its value exceed " + RequestRouter.MAX_REQUEST_BYTES + " bytes");
    }
    tell(voter -> voter.submit(
        request, entry -> current.accept(new Entry(entry.getVersion(), entry.getValue()))));
  }

  @Override
  public Optional<String> fault() {
    return Optional.of(status().map(VotersStatus::getFault).orElse(NO_VOTERS))
        .filter(fault -> !fault.isEmpty());
  }

  /** Returns the state of the voters a moment ago, or nothing without MISO_VOTERS. */
  public Optional<VotersStatus> status() {
    return core == null ? Optional.empty() : Optional.ofNullable(status.get());
  }

  /**
   * Replaces a group that has lost its majority by a new one, whose registers are empty. This is unsafe if that majority still runs somewhere.
   *
   * @param begun fails with {@link UnavailableException} if the voters have a leader, or if a node of MISO_VOTERS is missing
   */
  public void reset(CompletableFuture<Void> begun) {
    if (core == null) {
      begun.completeExceptionally(new UnavailableException(NO_VOTERS));
    } else {
      core.tell(voter -> voter.reset(begun));
    }
  }

  /** Adds a stream to a node of this site. Returns a receiver that takes the voters' frames, and passes the others on. */
  public StreamLink.Receiver attach(
      PeerIdentity peer, StreamLink stream, StreamLink.Receiver others) {
    VoterLink link = new VoterLink(peer.name(), stream, clock);
    tell(voter -> voter.opened(peer.id(), link));
    return new StreamLink.Receiver() {
      @Override
      public void frame(StreamLink same, PeerFrame frame, Runnable handled) {
        if (!frame.hasVoting()) {
          others.frame(same, frame, handled);
        } else if (core == null) {
          handled.run();
        } else {
          core.tell(voter -> {
            voter.received(frame.getVoting(), link);
            handled.run();
          });
        }
      }

      @Override
      public void closed(StreamLink same, @Nullable Throwable cause) {
        tell(voter -> voter.closed(link));
        others.closed(same, cause);
      }
    };
  }

  private void tell(Consumer<VoterCore> event) {
    if (core != null) {
      core.tell(event);
    }
  }
}

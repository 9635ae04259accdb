package io.miso.node.security;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.transport.GrpcPeerTransport;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Relays streams to a node and records their decrypted frames. Each end sees the certificate that
 * the test chose, so a real node can play one that ignores the limits of its certificate.
 */
final class FrameRelay {
  final List<PeerFrame> toTarget = new CopyOnWriteArrayList<>();
  final List<PeerFrame> fromTarget = new CopyOnWriteArrayList<>();

  private final GrpcPeerTransport dialler;
  private final Seed target;
  private final UnaryOperator<PeerFrame> rewrite;

  /** @param rewrite changes the target's frames after they were recorded */
  FrameRelay(TlsTransport dialler, Seed target, UnaryOperator<PeerFrame> rewrite) {
    this.dialler = dialler.withPeerPort(target.port());
    this.target = target;
    this.rewrite = rewrite;
  }

  /** The dialling node sends its next frames only after the response to its Hello. */
  StreamHandler accept(PeerStream caller) {
    AtomicReference<@Nullable PeerStream> onward = new AtomicReference<>();
    return TlsTransport.handler(
        frame -> {
          toTarget.add(frame);
          PeerStream open = onward.get();
          if (open == null) {
            onward.set(dialler.dialUplink(target, own -> frame, backTo(caller)));
          } else {
            open.send(frame);
          }
        },
        cause -> {
          PeerStream open = onward.get();
          if (open != null) {
            open.close();
          }
        });
  }

  private StreamHandler backTo(PeerStream caller) {
    return TlsTransport.handler(
        frame -> {
          fromTarget.add(frame);
          caller.send(rewrite.apply(frame));
        },
        cause -> caller.close());
  }
}

package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.function.FunctionDiscoveryStrategy;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.runtime.Mailbox;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Exchanges membership records over the peer streams: sends this node's record and table to each
 * peer, and forwards those received. Its dependencies start after it.
 */
public final class StreamedRows
    implements FunctionDiscoveryStrategy, FunctionDiscoveryStrategy.Receiver {
  private final CompletableFuture<Mailbox<Consumer<PeersCore>>> peers = new CompletableFuture<>();
  private final CompletableFuture<Receiver> receiver = new CompletableFuture<>();

  public void started(Mailbox<Consumer<PeersCore>> all) {
    peers.complete(all);
  }

  @Override
  public void deliverTo(Receiver taker) {
    receiver.complete(taker);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void publish(FunctionRow own) {
    peers.thenAccept(all -> all.tell(core -> core.ownRow(own)));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void publish(GoneNode gone) {
    peers.thenAccept(all -> all.tell(core -> core.tellAll(Frames.gone(gone))));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void heard(FunctionTable table, Runnable counted) {
    receiver.thenAccept(taker -> taker.heard(table, counted));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void publish(SiteRecord site) {
    PeerFrame frame = Frames.table(FunctionTable.newBuilder().addSites(site));
    peers.thenAccept(all -> all.tell(core -> core.tellAll(frame)));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void neighbour(SiteRecord site, Runnable counted) {
    receiver.thenAccept(taker -> taker.neighbour(site, counted));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void siteTombstonesReceived() {
    receiver.thenAccept(Receiver::siteTombstonesReceived);
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void alive(NodeId from) {
    receiver.thenAccept(taker -> taker.alive(from));
  }
}

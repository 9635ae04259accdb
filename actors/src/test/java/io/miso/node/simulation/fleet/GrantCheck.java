package io.miso.node.simulation.fleet;

import com.google.protobuf.Message;
import io.miso.grpc.replication.v1.ChannelMessage;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.DigestList;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.LogCodec;
import io.miso.node.site.Grant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Checks that no frame on an uplink has an object outside the child's grant, and that no node gets one. */
final class GrantCheck implements Fleet.Observer {
  private final Fleet fleet;
  private final Placement placement;
  private final Map<Long, ObjectKey> byHash = new HashMap<>();

  GrantCheck(Fleet fleet, Placement placement) {
    this.fleet = fleet;
    this.placement = placement;
  }

  @Override
  public void published(Machine machine, CrdtKey key, Published state) {
    byHash.put(KeyHash.of(key), Layout.object(key));
    if (!placement.sites(Layout.object(key)).contains(machine.site)) {
      fleet.fail("{} has {}, which is outside its grant", machine, key);
    }
  }

  @Override
  public void sent(Machine from, Machine to, int bytes, PeerFrame frame) {
    if (frame.getGoodbye().getReason() == Goodbye.Reason.MALFORMED) {
      fleet.fail("{} rejects a frame of {}: {}", from, to, frame.getGoodbye().getDetail());
    }
    if (from.site == to.site || frame.hasHeartbeat()) {
      return;
    }
    Grant grant = (from.site.parent == to.site ? from : to).site.grant;
    Consumer<ObjectKey> check = object -> {
      fleet.count("objects on uplinks");
      if (!grant.mayRead(object)) {
        fleet.fail(
            "{} sends {} {} in a {} outside the grant", from, to, object, frame.getFrameCase());
      }
    };
    visit(frame, check);
  }

  /** Uses reflection, so that it also covers frames that are added later. */
  private void visit(Object value, Consumer<ObjectKey> check) {
    if (value instanceof CrdtAddress address) {
      // An address without a function repeats the previous object.
      if (fleet.layout.isKeys() && !address.getName().isEmpty()) {
        check.accept(Layout.object(ObjectKey.database(Fleet.FUNCTION, 0), address.getName()));
      } else if (!fleet.layout.isKeys() && !address.getFunction().isEmpty()) {
        check.accept(Frames.object(address));
      }
    } else if (value instanceof EncodedStates encoded) {
      LogCodec.decodeOwn(encoded).forEach(state -> check.accept(Layout.object(state.key())));
    } else if (value instanceof ChannelMessage message) {
      check.accept(Fleet.object(message.getChannel().toStringUtf8()));
    } else if (value instanceof DigestList digests) {
      digests.getHashesList().stream().map(byHash::get).filter(Objects::nonNull).forEach(check);
    } else if (value instanceof List<?> values) {
      values.forEach(each -> visit(each, check));
    } else if (value instanceof Message message && !(value instanceof CrdtState)) {
      message.getAllFields().values().forEach(each -> visit(each, check));
    }
  }
}

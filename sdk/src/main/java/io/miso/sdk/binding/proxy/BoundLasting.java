package io.miso.sdk.binding.proxy;

import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.Place.Way;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The proxies of an object whose writes also set a TTL. */
final class BoundLasting extends BoundCrdts.OfObject<BoundLasting.Renewing> {

  BoundLasting(Way direct, String objectId, Op.Expire end) {
    super(new Renewing(direct, end), objectId);
  }

  /** Adds the expiry time to each write of content. */
  static final class Renewing extends Way {
    private final Op.Expire end;

    Renewing(Way direct, Op.Expire end) {
      super(direct);
      this.end = end;
    }

    @Override
    <T extends @Nullable Object> CompletionStage<T> perform(
        CrdtRef crdt, Op op, Function<OpResult, T> answer) {
      return super.perform(crdt, Place.renewed(op, end), answer);
    }
  }
}

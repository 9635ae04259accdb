package io.miso.redis.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.object.Listing;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.security.NotAllowedException;
import io.miso.node.settings.LimitCounts;
import io.miso.redis.resp.Reply;
import org.junit.jupiter.api.Test;

class RefusalsTest {

  @Test
  void refusalOfDeferredWork_keepsItsMessage() {
    assertThat(Refusals.reply(new UnavailableException("disk full"), false))
        .contains(new Reply.Failure("TRYAGAIN disk full"));
    assertThat(Refusals.reply(new UnsavedException("partly deleted"), true))
        .contains(new Reply.Failure("ERR partly deleted"));
    assertThat(Refusals.reply(new NotAllowedException("read-only"), false))
        .contains(new Reply.Failure("NOPERM read-only"));
  }

  @Test
  void otherFailure_isNoRefusal() {
    assertThat(Refusals.reply(new IllegalStateException("bug"), false)).isEmpty();
  }

  @Test
  void nodeThatIsCatchingUp_isLoading() {
    assertThat(((Reply.Failure) Refusals.reply(Listing.CATCHING_UP, false)).text())
        .startsWith("LOADING ");
  }

  @Test
  void onlyAShortage_isOutOfMemory() {
    Refused shortage = Shortage.QUOTA.refuse(new LimitCounts());
    Refused other = new Refused(Reason.LIMIT, "", shortage.message().substring(0, 60));

    assertThat(((Reply.Failure) Refusals.reply(shortage, false)).text()).startsWith("OOM ");
    assertThat(((Reply.Failure) Refusals.reply(other, false)).text()).startsWith("ERR ");
  }
}

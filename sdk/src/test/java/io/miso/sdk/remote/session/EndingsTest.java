package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.Refusal;
import io.miso.sdk.MisoException;
import org.junit.jupiter.api.Test;

final class EndingsTest {
  private final Endings endings = new Endings("127.0.0.1:5001");

  @Test
  void changeThatIsAppliedAndNotOnDisk_isSaidToBeApplied_andNothingElse() {
    Refusal unsaved = Refusal.newBuilder()
        .setReason(Refusal.Reason.INTERNAL)
        .setMessage("this is applied, but the disk cannot be written")
        .setApplied(true)
        .build();

    assertThat(endings.refused(unsaved, true))
        .isInstanceOf(MisoException.Unconfirmed.class)
        .hasMessage("the node at 127.0.0.1:5001 reported: " + unsaved.getMessage());
    assertThat(endings.refused(unsaved.toBuilder().setApplied(false).build(), true))
        .isInstanceOf(MisoException.Unconfirmed.class)
        .hasMessageContaining("may or may not have been applied");
  }
}

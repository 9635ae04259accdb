package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.node.MisoNode;
import io.miso.sdk.ElementType;
import io.miso.sdk.MVRegister;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORSet;
import io.miso.sdk.PNCounter;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class RemoteBindingTest extends BindingSuite implements EveryTypeContract {

  @Override
  Miso open(MisoNode node, String function) {
    return Clients.of(node.port(), function).replicaId(REPLICA_ID).connect();
  }

  @Test
  void integersOf64Bits_areToldExactly() {
    ORSet<Number> numbers = pair().objectHere().getORSet("numbers", ElementType.NUMBER);
    numbers.add((1L << 53) + 1);
    numbers.add(Long.MAX_VALUE);

    assertThat(numbers.getValue()).containsExactlyInAnyOrder((1L << 53) + 1, Long.MAX_VALUE);
  }

  @Test
  void valueLargerThanAFrame_isRefusedBeforeItIsSent_andOthersGoOn() {
    MVRegister<String> register = pair().objectHere().getMVRegister("register");
    PNCounter counter = pair().objectHere().getPNCounter("sum");
    String tooLarge = "x".repeat(18_000_000);

    CompletionStage<Long> before = counter.addAsync(1);
    assertThatExceptionOfType(MisoException.LimitExceeded.class)
        .isThrownBy(() -> register.assign(tooLarge))
        .withMessageMatching(
            "request too large: 18000\\d{3} bytes, the node at 127.0.0.1:\\d+ accepts at most 17825728");
    assertThat(before.toCompletableFuture().join()).isEqualTo(1);
    assertThat(counter.add(1)).isEqualTo(2);
    assertThat(register.getValue()).isEmpty();
  }

  @Test
  void valueLargerThanTheNodeKeeps_isRefusedByIt() {
    MVRegister<String> register = pair().objectHere().getMVRegister("register");

    assertThatExceptionOfType(MisoException.LimitExceeded.class)
        .isThrownBy(() -> register.assign("x".repeat((16 << 20) + 1)))
        .withMessageContaining("miso.limits.value-bytes");
    assertThat(register.getValue()).isEmpty();
  }
}

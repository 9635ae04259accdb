package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DeadlineRegisterTest {
  @Test
  void digest_isThatOfTheGeneralRegister() {
    DeadlineRegister register = DeadlineRegister.EMPTY;
    for (int i = 0; i < 6; i++) {
      register =
          register.assign(new ReplicaId(7, 1 + i / 4, 3), i == 2 ? Deadlines.NEVER : 1_000L * i);

      assertThat(register.digest()).isEqualTo(register.toRegister().digest());
    }
  }
}

package io.miso.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.crdt.CrdtType;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeyHashSpecTest {
  private final Random random = new Random(1);

  /** Nodes of other releases compute it so. */
  @Test
  void hashOfAKey_isThatOfAStreamOfItsNamesAndType() {
    for (int i = 0; i < 2_000; i++) {
      CrdtType type = CrdtType.ofNumber(i % CrdtType.values().length);
      CrdtKey key = new CrdtKey(new ObjectKey(name(i), name(i)), name(i), type);

      long streamed = Hashing.xxh3_64()
          .hashStream()
          .putString(key.object().function())
          .putString(key.object().objectId())
          .putString(key.name())
          .putInt(type.number())
          .getAsLong();

      assertThat(KeyHash.of(key)).as("case %d", i).isEqualTo(streamed);
    }
  }

  private String name(int number) {
    int[] letters = random.ints(1 + random.nextInt(1 + number / 8), 1, 0x20000).toArray();
    return new String(letters, 0, letters.length);
  }
}

package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class BatchTest {

  private static final class Entries implements Batch.Target {
    private final TreeMap<Byte, Byte> values = new TreeMap<>();

    @Override
    public void put(byte[] key, byte[] value) {
      values.put(key[0], value[0]);
    }

    @Override
    public void delete(byte[] key) {
      values.remove(key[0]);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      values.subMap(from[0], to[0]).clear();
    }
  }

  @Test
  void keyOrder_hasTheEffectOfTheOriginalOrder() throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      Batch batch = new Batch();
      for (int i = 0; i < 400; i++) {
        byte[] key = {(byte) random.nextInt(100)};
        if (seed % 2 == 0 && i == 300) {
          batch.deleteRange(KeyRange.of(new byte[] {10}, new byte[] {90}));
        } else if (random.nextInt(3) == 0) {
          batch.delete(key);
        } else {
          batch.put(key, new byte[] {(byte) i});
        }
      }
      Entries expected = new Entries();
      Entries actual = new Entries();

      batch.applyTo(expected);
      batch.applyInKeyOrder(actual);

      assertThat(actual.values).as("seed %d", seed).isEqualTo(expected.values);
    }
  }
}

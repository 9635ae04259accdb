package io.miso.node.storage.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

/** What a store should contain. Bytes are ISO 8859-1 strings, which sort like unsigned bytes. */
final class Model implements Batch.Target {
  final NavigableMap<String, String> entries = new TreeMap<>();

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  /** Returns one of many keys, spread over all byte values. */
  static byte[] key(int number) {
    return new byte[] {(byte) (number * 37), (byte) (number >> 8), 'k'};
  }

  static NavigableMap<String, String> read(KeyValueStore store, KeyRange range) throws IOException {
    NavigableMap<String, String> found = new TreeMap<>();
    store.scan(range, (key, value) -> {
      if (found.ceilingKey(text(key)) != null) {
        throw new AssertionError("the scan is out of order");
      }
      found.put(text(key), text(value));
      return true;
    });
    return found;
  }

  /** Returns a batch of random changes to the first keys. */
  static Batch randomBatch(Random random, int keys, int changes) {
    Batch batch = new Batch();
    for (int i = 0; i < changes; i++) {
      byte[] key = key(random.nextInt(keys));
      int choice = random.nextInt(200);
      if (choice == 0) {
        batch.deleteRange(KeyRange.of(key, new byte[] {(byte) (key[0] + 2)}));
      } else if (choice < 30) {
        batch.delete(key);
      } else {
        byte[] value = new byte[random.nextInt(200)];
        random.nextBytes(value);
        batch.put(key, value);
      }
    }
    return batch;
  }

  void write(KeyValueStore store, Batch batch) throws IOException {
    store.write(batch);
    batch.applyTo(this);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    entries.put(text(key), text(value));
  }

  @Override
  public void delete(byte[] key) {
    entries.remove(text(key));
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    entries.subMap(text(from), text(to)).clear();
  }
}

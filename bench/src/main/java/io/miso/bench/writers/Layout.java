package io.miso.bench.writers;

import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import java.util.stream.Stream;

/** Maps the keys of a workload to the SDK's objects and names. */
sealed interface Layout {
  StatefulObject object(String key);

  String name(String key);

  /** Lists the keys that the node has. */
  Stream<String> keys();

  /** All keys are names in one object, as those of a Redis database are. */
  record OneObject(StatefulObject only) implements Layout {
    @Override
    public StatefulObject object(String key) {
      return only;
    }

    @Override
    public String name(String key) {
      return key;
    }

    @Override
    public Stream<String> keys() {
      return only.scanNames("").stream().map(CrdtEntry::name);
    }
  }

  /** Each key is the id of an object with one CRDT. */
  record ObjectPerKey(Miso miso) implements Layout {
    @Override
    public StatefulObject object(String key) {
      return miso.statefulObject(key);
    }

    @Override
    public String name(String key) {
      return "value";
    }

    @Override
    public Stream<String> keys() {
      return miso.scanObjects("").stream();
    }
  }
}

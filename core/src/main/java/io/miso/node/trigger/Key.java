package io.miso.node.trigger;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import org.jspecify.annotations.Nullable;

/** A name in an object of a trigger's function, whatever its type. */
record Key(String objectId, String name) {
  static Key of(CrdtKey crdt) {
    return new Key(crdt.object().objectId(), crdt.name());
  }

  ObjectKey object(String function) {
    return new ObjectKey(function, objectId);
  }

  /** Returns the name of this key's receipt in the ledger. */
  String receiptName() {
    return objectId.length() + ":" + objectId + name;
  }

  /** Reverses {@link #receiptName}. Returns null for the ledger's other names. */
  static @Nullable Key ofReceipt(String receipt) {
    int colon = receipt.indexOf(':');
    if (colon < 0) {
      return null;
    }
    try {
      int end = colon + 1 + Integer.parseInt(receipt, 0, colon, 10);
      return new Key(receipt.substring(colon + 1, end), receipt.substring(end));
    } catch (NumberFormatException | IndexOutOfBoundsException notAReceipt) {
      return null;
    }
  }
}

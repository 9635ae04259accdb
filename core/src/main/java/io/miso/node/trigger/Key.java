package io.miso.node.trigger;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import org.jspecify.annotations.Nullable;

/** A name in an object of a trigger's function, whatever its type. */
record Key(String objectId, String name) {
  private static final int LABEL_CHARS = 100;

  static Key of(CrdtKey crdt) {
    return new Key(crdt.object().objectId(), crdt.name());
  }

  ObjectKey object(String function) {
    return new ObjectKey(function, objectId);
  }

  /** Returns a short text for the log and the status. */
  String label() {
    return "'" + printable(KeyNames.text(name)) + "' of '" + printable(objectId) + "'";
  }

  private static String printable(String text) {
    return (text.length() > LABEL_CHARS ? text.substring(0, LABEL_CHARS) + "..." : text)
        .replaceAll("\\p{C}", "?");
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

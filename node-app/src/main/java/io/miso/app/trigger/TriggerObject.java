package io.miso.app.trigger;

import io.miso.grpc.node.v1.TriggerStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** The JSON form of a trigger, for the command line and the console. */
public final class TriggerObject {
  private TriggerObject() {}

  public static Map<String, Object> members(TriggerStatus trigger) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("name", trigger.getName());
    members.put("function", trigger.getFunction());
    members.put("keys", trigger.getKeys());
    members.put("objects", trigger.getObjects());
    members.put("url", trigger.getUrl());
    members.put("batch", trigger.getBatch());
    members.put("consume", trigger.getConsume());
    members.put("configured", trigger.getConfigured());
    members.put("state", trigger.getState());
    members.put("node", trigger.getNode());
    members.put("delivered", trigger.getFigures().getDelivered());
    members.put("pending", trigger.getFigures().getPending());
    members.put("lagMs", trigger.getFigures().getLagMs());
    members.put("deadLetters", trigger.getFigures().getDeadLetters());
    members.put("trimmed", trigger.getFigures().getTrimmed());
    members.put("lastError", trigger.getFigures().getLastError());
    members.put("format", trigger.getBinary() ? "binary" : "structured");
    if (trigger.getRemovalMs() != 0) {
      members.put("removalAt", Instant.ofEpochMilli(trigger.getRemovalMs()).toString());
    }
    if (trigger.getFormerRemovalMs() != 0) {
      members.put(
          "formerRemovalAt", Instant.ofEpochMilli(trigger.getFormerRemovalMs()).toString());
    }
    return members;
  }
}

package io.miso.bench.triggers;

import com.google.gson.stream.JsonWriter;
import io.miso.bench.report.Report;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntry;

/** The program that a trigger replaces. It reads a batch, posts it as signed CloudEvents, and acknowledges it. */
final class Worker {
  static final String GROUP = "workers";
  private static final String HMAC = "HmacSHA256";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Mac mac = Mac.getInstance(HMAC);
  private final URI url;

  Worker(URI url) throws GeneralSecurityException {
    this.url = url;
    mac.init(new SecretKeySpec(new byte[32], HMAC));
  }

  void deliver(Jedis redis, String key, int events) throws IOException, InterruptedException {
    XReadGroupParams count = new XReadGroupParams().count(Hub.BATCH);
    int left = events;
    while (left > 0) {
      List<StreamEntry> entries = redis
          .xreadGroup(
              GROUP, "worker", count, Map.of(key, StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY))
          .get(0)
          .getValue();
      post(entries.get(0).getID().toString(), encode(key, entries));
      redis.xack(
          key, GROUP, entries.stream().map(StreamEntry::getID).toArray(StreamEntryID[]::new));
      left -= entries.size();
    }
  }

  private void post(String id, byte[] body) throws IOException, InterruptedException {
    String time = Long.toString(Instant.now().getEpochSecond());
    mac.update((id + "." + time + ".").getBytes(StandardCharsets.UTF_8));
    HttpRequest request = HttpRequest.newBuilder(url)
        .header("Content-Type", "application/cloudevents-batch+json")
        .header("webhook-id", id)
        .header("webhook-timestamp", time)
        .header("webhook-signature", "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)))
        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
        .build();
    Report.require(
        "the receiver's status",
        http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode(),
        204);
  }

  private static byte[] encode(String key, List<StreamEntry> entries) throws IOException {
    StringWriter text = new StringWriter();
    JsonWriter json = new JsonWriter(text).beginArray();
    for (StreamEntry entry : entries) {
      String id = entry.getID().toString();
      json.beginObject().name("specversion").value("1.0").name("id").value(key + "/" + id);
      json.name("source").value("/miso/miso/redis").name("type").value("io.miso.entry.added");
      json.name("subject").value(key).name("datacontenttype").value("application/json");
      json.name("time").value(Instant.ofEpochMilli(entry.getID().getTime()).toString());
      json.name("data").beginObject().name("object").value("db0").name("key").value(key);
      json.name("entry").value(id).name("value").beginObject();
      for (Map.Entry<String, String> field : entry.getFields().entrySet()) {
        json.name(field.getKey()).value(field.getValue());
      }
      json.endObject().endObject().endObject();
    }
    json.endArray().close();
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }
}

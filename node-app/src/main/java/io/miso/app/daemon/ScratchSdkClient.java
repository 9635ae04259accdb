package io.miso.app.daemon;

import io.miso.node.MisoNode;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.Miso;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Rehearses registers and counters in a session of the SDK. */
final class ScratchSdkClient implements ScratchClient {
  private static final Duration TTL = Duration.ofSeconds(1);
  private static final Element.Bytes VALUE = Element.of(new byte[240]);

  private final String prefix;
  private final Miso miso;

  ScratchSdkClient(MisoNode node) {
    this(node, ScratchCluster.FUNCTION);
  }

  ScratchSdkClient(MisoNode node, String function) {
    this.prefix = node.port() + ":";
    this.miso = Miso.builder()
        .environment(ScratchCluster.tokenFile(node)
            .map(file -> Map.of("MISO_TOKEN_FILE", file.toString()))
            .orElse(Map.of()))
        .host(node.host())
        .port(node.port())
        .function(function)
        .connectTimeout(ScratchCluster.TIMEOUT)
        .callTimeout(ScratchCluster.TIMEOUT)
        .connect();
  }

  @Override
  public void round(int number) {
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int i = 0; i < USERS; i++) {
      calls.addAll(send(number * USERS + i));
    }
    calls.forEach(call -> call.toCompletableFuture().join());
  }

  private List<CompletionStage<?>> send(int number) {
    StatefulObject object = miso.statefulObject();
    ObjectCrdts expiring = object.withTtl(TTL);
    PNCounter counter = object.getPNCounter("counter:" + number % 100);
    return List.of(
        session(expiring, number).assignAsync(VALUE),
        number % 4 == 0
            ? object.deleteCrdtAsync(name(number - 20))
            : session(expiring, number - 99).assignAsync(VALUE),
        session(object, number - 1).getAndRenewAsync(TTL),
        session(object, number - 7).getValueAsync(),
        expiring.getPNCounter("window:" + number / 4).addAsync(1),
        counter.addAsync(1),
        counter.getValueAsync(),
        session(object, number - 150).getAndRenewAsync(TTL));
  }

  private LWWRegister<Element.Bytes> session(ObjectCrdts object, int number) {
    return object.getLWWRegister(name(number), ElementType.BYTES);
  }

  private String name(int session) {
    return prefix + Math.max(0, session);
  }

  @Override
  public void close() {
    miso.close();
  }
}

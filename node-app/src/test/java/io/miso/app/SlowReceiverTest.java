package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated
@Tag("long")
@Timeout(120)
final class SlowReceiverTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stoppingNode_waitsForTheResponse_andRepeatsNothing(boolean handsOver, @TempDir Path data)
      throws IOException {
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<Integer> status = new CompletableFuture<>();
    HttpServer receiver =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext("/", exchange -> {
      exchange.getRequestBody().readAllBytes();
      requests.incrementAndGet();
      exchange.sendResponseHeaders(status.join(), -1);
    });
    receiver.start();
    Address address = new Address("127.0.0.1", receiver.getAddress().getPort());
    try (MisoNode node = LocalNodes.start(data)) {
      assertThat(run(node, "add sales --function pos --keys sales --url http://" + address))
          .contains("added");
      node.operations()
          .update(
              new CrdtKey(ObjectKey.database("pos", 0), "sales", CrdtType.LOG),
              new Update.Append(Value.of("tea"), 0))
          .toCompletableFuture()
          .join();
      MisoProcess.await("the request", () -> requests.get() == 1);
      if (handsOver) {
        Thread handover = new Thread(() -> node.handOverTo(address));
        handover.start();
        MisoProcess.await("the handover waits", () -> handover.getState() == Thread.State.WAITING);
      }
      CompletableFuture<Void> closed =
          CompletableFuture.runAsync(node::close, task -> new Thread(task).start());
      assertThatThrownBy(() -> closed.get(12, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
      status.complete(204);
      closed.join();

      try (MisoNode next = LocalNodes.start(data)) {
        MisoProcess.await(
            "the delivery",
            () -> run(next, "list --json").contains("\"delivered\":1,\"pending\":0"));
      }
      assertThat(requests).hasValue(1);
    } finally {
      status.complete(204);
      receiver.stop(0);
    }
  }

  private static String run(MisoNode node, String arguments) {
    return CommandResult.of(node, ("trigger " + arguments).split(" ")).output();
  }
}

package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Timeout(120)
final class TriggerCommandTest {
  @Test
  void managesATrigger_andPrintsItsSecretOnlyOnce(@TempDir Path data) throws IOException {
    AtomicInteger status = new AtomicInteger(400);
    HttpServer receiver =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext("/", exchange -> {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status.get(), -1);
    });
    receiver.start();
    try (MisoNode node = LocalNodes.start(data, Map.of())) {
      String add =
          "add sales --function pos --keys shop-*:sales --attempts 1 --url http://127.0.0.1:"
              + receiver.getAddress().getPort() + "/?code=hidden";
      assertThat(run(node, add + " --batch 99999").status()).isEqualTo(2);
      assertThat(run(node, add).output())
          .contains("trigger 'sales' added", "secret: whsec_", "--format binary");
      assertThat(run(node, add).output()).contains("exists already").doesNotContain("whsec_");
      for (String key : List.of("shop-1:sales", "shop-1:other")) {
        node.operations()
            .update(
                new CrdtKey(ObjectKey.database("pos", 3), key, CrdtType.LOG),
                new Update.Append(Value.of("tea"), 0))
            .toCompletableFuture()
            .join();
      }
      MisoProcess.await("a failure", () -> run(node, "list").output().contains("status 400"));
      assertThat(run(node, "skip sales").status()).isZero();
      MisoProcess.await(
          "a dead letter", () -> run(node, "list sales --dead").output().contains("shop-1:sales"));

      assertThat(run(node, "pause sales").status()).isZero();
      assertThat(run(node, "list").output()).contains("paused").doesNotContain("hidden");
      status.set(204);
      assertThat(run(node, "retry sales").status()).isZero();
      assertThat(run(node, "resume sales").status()).isZero();
      MisoProcess.await(
          "the delivery",
          () -> run(node, "list --json").output().contains("\"delivered\":1,\"pending\":0"));
      assertThat(node.operations().status().toCompletableFuture().join().toString())
          .doesNotContain("whsec_", "hidden", ObjectKey.TRIGGER_FUNCTION);

      String second = "add second --function pos --format binary --consume --url http://127.0.0.1:"
          + receiver.getAddress().getPort();
      assertThat(run(node, second + " --keys shop-*:returns").output())
          .contains("added")
          .doesNotContain("warning");
      assertThat(run(node, second + " --replace --objects *").output())
          .contains("replaced")
          .doesNotContain("warning");
      for (String keys : List.of("shop-1*", "shop-1:sales")) {
        assertThat(run(node, second + " --replace --keys " + keys).output())
            .contains("warning: trigger 'sales' may select the same keys");
      }
      assertThat(run(node, "list second --json").output()).contains("\"format\":\"binary\"");
      for (String slip : List.of(
          " --secret whsec_hidden",
          " --secret-file whsec_hidden",
          " http://127.0.0.1/?code=hidden",
          " --batch http://me:hidden@127.0.0.1/")) {
        CommandResult refused = run(node, second + slip);
        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).doesNotContain("hidden");
      }
      assertThat(run(node, "remove second").status()).isZero();

      assertThat(run(node, "remove sales").status()).isZero();
      assertThat(run(node, "list").output()).contains("no triggers");
      assertThat(run(node, "pause sales").status()).isOne();
    } finally {
      receiver.stop(0);
    }
  }

  private static CommandResult run(MisoNode node, String arguments) {
    return CommandResult.of(node, ("trigger " + arguments).split(" "));
  }
}

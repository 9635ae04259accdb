package io.miso.node.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.function.OpenClients.Instance;
import io.miso.node.operation.NodeOperations;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OpenClientsTest {
  private final List<String> calls = new ArrayList<>();
  private final OpenClients clients = new OpenClients((NodeOperations) Proxy.newProxyInstance(
      NodeOperations.class.getClassLoader(),
      new Class<?>[] {NodeOperations.class},
      (node, method, arguments) -> {
        calls.add(method.getName() + Arrays.toString(arguments));
        return null;
      }));

  @Test
  void clientsWithOneReplicaId_keepTheInstanceUntilTheLastCloses() {
    Instance embedded = new Instance("shop", "host", "node", "127.0.0.1");
    Instance remote = new Instance("shop", "host", "", "");
    clients.opened(embedded);
    clients.opened(remote);

    clients.closed(remote);
    clients.renewLeases();
    assertThat(calls).containsExactly("renew[shop]");

    clients.closed(embedded);
    clients.renewLeases();
    assertThat(calls).containsExactly("renew[shop]", "instanceGone[shop, host]");
  }
}

package io.miso.redis;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Connects clients of one new function to the shared node, and closes them after the test. */
public final class TestClients implements AfterEachCallback {

  private final String function = TestNode.newFunction();
  private final List<TestClient> clients = new ArrayList<>();

  public String function() {
    return function;
  }

  public TestClient connect() {
    TestClient client = TestNode.shared().connect(function);
    clients.add(client);
    return client;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    clients.forEach(TestClient::close);
  }
}

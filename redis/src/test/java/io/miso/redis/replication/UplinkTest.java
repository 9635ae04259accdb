package io.miso.redis.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the uplink as the Redis clients of a shop and of its parent see it. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class UplinkTest {
  private final TestNode hub = TestNode.start(Map.of());
  private final TestNode shop = TestNode.start(Map.of(
      "miso.site.name",
      "shop",
      "miso.site.keys",
      List.of("shop:"),
      "miso.site.uplinks",
      List.of("127.0.0.1:" + hub.node().peerPort())));
  private final TestClient cloud = hub.connect();
  private final TestClient till = shop.connect();

  @AfterEach
  void stop() {
    till.close();
    cloud.close();
    shop.close();
    hub.close();
  }

  @Test
  void waitParentAndInfo_showWhatHasLeftTheShop() {
    write("XADD shop:sales * item tea");
    assertThat(cloud.call("XLEN shop:sales")).isEqualTo("1");
    till.callUntil(
        "INFO miso",
        info -> info.contains("miso_uplink:online")
            && info.contains("miso_unsent_keys:0")
            && info.contains("miso_discarded_entries:0"));
    assertThat(till.call("WAITPARENT 0 0")).contains("must be a positive integer");
    assertThat(cloud.call("WAITPARENT 1 0")).contains("ERR this site has no parent");
    assertThat(cloud.call("INFO miso")).doesNotContain("miso_uplink");

    till.call("MULTI");
    till.call("INFO miso");
    assertThat(till.call("EXEC")).contains("miso_peers").doesNotContain("miso_uplink");

    hub.close();
    till.call("XADD shop:sales * item jam");

    assertThat(till.call("WAITPARENT 1 50")).isEqualTo("0");
    till.callUntil(
        "INFO miso",
        info -> info.contains("miso_uplink:offline") && info.contains("miso_unsent_keys:1"));
  }

  @Test
  void hub_noticesAShopThatDoesMoreThanAppend() {
    write("XADD shop:sales * item tea");
    cloud.call("XGROUP CREATE shop:sales g 0");
    cloud.call("XREADGROUP GROUP g cloud STREAMS shop:sales >");
    till.callUntil("XINFO CONSUMERS shop:sales g", consumers -> consumers.contains("cloud"));
    write("XADD shop:sales MAXLEN 1 * item jam");
    assertThat(appendOnlyFunctions()).containsExactly("redis");

    write("XREADGROUP GROUP g till STREAMS shop:sales >");
    assertThat(appendOnlyFunctions()).isEmpty();

    till.call("AUTH jobs unused");
    write("XADD shop:jobs * job 1");
    assertThat(appendOnlyFunctions()).containsExactly("jobs");
    write("SET shop:lock mine NX");
    assertThat(appendOnlyFunctions()).isEmpty();
  }

  @Test
  void popOfTheParentsElement_isAnEdit() {
    write("XADD shop:sales * item tea");
    cloud.call("RPUSH shop:jobs a b");
    till.callUntil("LLEN shop:jobs", "2"::equals);
    write("LPOP shop:jobs");
    assertThat(appendOnlyFunctions()).isEmpty();
  }

  private void write(String command) {
    till.call(command);
    assertThat(till.call("WAITPARENT 1 0")).isEqualTo("1");
  }

  private List<String> appendOnlyFunctions() {
    return hub.node()
        .operations()
        .status()
        .toCompletableFuture()
        .join()
        .getSite()
        .getChildren(0)
        .getAppendOnlyFunctionsList();
  }
}

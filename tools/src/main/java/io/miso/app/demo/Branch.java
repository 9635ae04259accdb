package io.miso.app.demo;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.surroundings.Address;
import java.util.Map;

/** The function of {@link SitesDemo} in one site: a shop, or the cloud. */
final class Branch implements AutoCloseable {
  static final String FUNCTION = "store";
  static final String SHARED_PREFIX = "shared/";

  private final String site;
  private final Miso miso;

  Branch(String site, Address node) {
    this.site = site;
    this.miso = Miso.builder()
        .environment(Map.of())
        .host(node.host())
        .port(node.port())
        .function(FUNCTION)
        .connectTimeout(FunctionCommand.CONNECT_TIMEOUT)
        .connect();
  }

  /** Returns the object that all sites replicate. */
  StatefulObject shared() {
    return miso.statefulObject(SHARED_PREFIX + "bicycles");
  }

  BoundedCounter stock() {
    return shared().getBoundedCounter("stock");
  }

  /** Returns a shop's log of sales, which only that shop and the cloud replicate. */
  CrdtLog<String> salesOf(String shop) {
    return miso.statefulObject(shop + "/till").getLog("sales");
  }

  /** Serves customers who want one item each, and returns how many got one. */
  int sell(int customers) {
    int sold = 0;
    for (int i = 0; i < customers; i++) {
      if (stock().trySubtract(1)) {
        salesOf(site).append("bicycle");
        sold++;
      }
    }
    return sold;
  }

  @Override
  public void close() {
    miso.close();
  }
}

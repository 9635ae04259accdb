package io.miso.bench.collections;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Wait;
import io.miso.bench.load.Window;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.node.settings.TriggerSpecs;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import java.time.Duration;

/** A shop records sales while its hub is down. The hub then starts, and its trigger delivers each sale. */
final class OfflineShop {
  private static final Window APPENDS = new Window(200);
  private static final int SALES_PER_CHECK = 10_000;
  private static final String TRIGGER =
      "{sales {function = pos, objects = shop, batch = 100, existing = true, url = \"%s\"}}";

  private final int sales;
  private final Progress progress;

  OfflineShop(int sales, Progress progress) {
    this.sales = sales;
    this.progress = progress;
  }

  /** Returns the higher peak of the two nodes' resident memory, in MiB. */
  double run() throws Exception {
    try (SalesReceiver receiver = new SalesReceiver();
        Daemon hub = SmallDaemons.named("hub");
        Daemon shop = SmallDaemons.named("shop")) {
      hub.set("MISO_TRIGGERS", TRIGGER.formatted(receiver.url()));
      hub.set("MISO_TRIGGER_SECRET", TriggerSpecs.newSecret());
      shop.set("MISO_SITE", "shop");
      shop.set("MISO_UPLINKS", hub.address());
      shop.start();
      try (Bystander atShop = new Bystander(shop);
          Miso till = shop.client("pos").connect()) {
        sell(till.statefulObject("shop").getLog("sales", ElementType.BYTES), atShop);
        hub.start();
        try (Bystander atHub = new Bystander(hub)) {
          awaitDelivery(receiver, atShop, atHub);
          atHub.awaitWritesOf(atShop);
          atShop.awaitWritesOf(atHub);
          atShop.requireNoError();
          atHub.requireNoError();
        }
      }
      progress.print(
          "all delivered; the peak is %.0f MB resident in the shop and %.0f MB in the hub"
              .formatted(shop.peakMegabytes(), hub.peakMegabytes()));
      return Math.max(shop.peakMegabytes(), hub.peakMegabytes());
    }
  }

  private void sell(CrdtLog<Element.Bytes> log, Bystander atShop) throws Exception {
    for (int sold = 0; sold < sales; sold += SALES_PER_CHECK) {
      int first = sold;
      progress.count("recorded", sold);
      APPENDS.send(
          Math.min(SALES_PER_CHECK, sales - sold),
          number -> log.appendAsync(Element.of(Entries.entry(first + number))));
      atShop.requireNoError();
    }
    Report.require("the number of sales in the shop", log.size(), sales);
    progress.print(Table.text(sales) + " recorded");
  }

  /** Waits as long as the delivery advances. */
  private void awaitDelivery(SalesReceiver receiver, Bystander atShop, Bystander atHub)
      throws Exception {
    for (int missing = 0; missing < sales; missing = receiver.firstMissing()) {
      int next = missing;
      Wait.until("sale " + next + " is delivered", Duration.ofSeconds(1), () -> {
        atShop.requireNoError();
        atHub.requireNoError();
        progress.count("delivered", next);
        return receiver.firstMissing() > next;
      });
    }
  }
}

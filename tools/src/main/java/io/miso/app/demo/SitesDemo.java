package io.miso.app.demo;

import io.miso.app.connection.NodeConnection;
import io.miso.app.demo.Cluster.Member;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import io.miso.node.settings.TriggerSpecs;
import io.miso.node.site.SiteOverview;
import io.miso.node.site.SiteOverview.State;
import io.miso.sdk.MisoException;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Shows a cloud and two shops, one of which goes offline, sells its share of the stock and catches
 * up. A trigger posts all sales to a function in the cloud. Every claim is checked before it
 * is printed.
 */
record SitesDemo(Progress progress) {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String CLOUD = LocalSites.CLOUD;
  private static final String FIRST = "shop-1";
  private static final String SECOND = "shop-2";
  private static final int SHARE = 10;
  private static final int CUSTOMERS_OF_FIRST = 15;
  private static final int CUSTOMERS_OF_SECOND = 4;

  /**
   * Runs the demo on an empty cluster.
   *
   * @throws UserFailure if a claim does not hold
   */
  List<Member> play(Cluster cluster) {
    progress.line("Three sites: a cloud, and two shops that only dial out to it");
    try (InvoiceFunction function = new InvoiceFunction()) {
      play(cluster, function);
    }
    return List.of();
  }

  private void play(Cluster cluster, InvoiceFunction function) {
    Map<String, String> variables = Map.of(
        "MISO_TRIGGERS", function.trigger(), "MISO_TRIGGER_SECRET", TriggerSpecs.newSecret());
    try (LocalSites sites = new LocalSites(cluster)) {
      sites.start(variables, Branch.FUNCTION, List.of(FIRST, SECOND));
      try (Branch cloud = new Branch(CLOUD, sites.node(CLOUD));
          Branch first = new Branch(FIRST, sites.node(FIRST));
          Branch second = new Branch(SECOND, sites.node(SECOND))) {
        Play play = new Play(progress, sites.node(CLOUD), cloud, first, second);
        play.stockUp();
        sites.uplink(FIRST).closeOff();
        play.sellOffline();
        sites.uplink(FIRST).open();
        play.catchUp();
        play.invoice(function);
      }
    } catch (MisoException e) {
      throw UserFailure.from(e);
    }
  }

  /** The steps of the demo, in order. */
  private record Play(Progress progress, Address hub, Branch cloud, Branch first, Branch second) {

    void stockUp() {
      await("both shops are online", () -> is(FIRST, State.ONLINE) && is(SECOND, State.ONLINE));
      first.stock().add(SHARE);
      second.stock().add(SHARE);
      awaitStock(2 * SHARE, 2 * SHARE);
      progress.line("");
      progress.line("  %-54s%6s  %6s  %6s".formatted("bicycles in stock", CLOUD, FIRST, SECOND));
      show("each shop receives " + SHARE + ", which it may sell");
    }

    void sellOffline() {
      await("the cloud shows " + FIRST + " as offline", () -> is(FIRST, State.OFFLINE));
      show("the uplink of " + FIRST + " fails; the cloud shows it offline");

      int sold = first.sell(CUSTOMERS_OF_FIRST);
      require(sold == SHARE, FIRST + " sold " + sold + " of its " + SHARE);
      awaitStock(2 * SHARE, SHARE);
      show(FIRST + " sells " + sold + " offline, and turns " + (CUSTOMERS_OF_FIRST - sold)
          + " customers away");

      sold = second.sell(CUSTOMERS_OF_SECOND);
      require(sold == CUSTOMERS_OF_SECOND, SECOND + " sold only " + sold);
      awaitStock(2 * SHARE - sold, SHARE);
      show(SECOND + " sells " + sold);

      List<String> unreachable = names(syncAll().unreachable());
      require(unreachable.equals(List.of("site " + FIRST)), "sync cannot reach " + unreachable);
      show("sync on the cloud reports '" + unreachable.get(0) + "' unreachable");
    }

    void catchUp() {
      Stopwatch watch = Stopwatch.start();
      int sold = SHARE + CUSTOMERS_OF_SECOND;
      int left = 2 * SHARE - sold;
      awaitStock(left, left);
      show(FIRST + " is back, and has caught up after " + Progress.seconds(watch.elapsed()));

      await("the cloud shows " + FIRST + " as online", () -> is(FIRST, State.ONLINE));
      List<String> acknowledged = names(syncAll().acknowledged());
      require(acknowledged.equals(List.of(FIRST, SECOND)), "sync reached only " + acknowledged);
      await(
          "the cloud counts " + sold + " sales",
          () -> cloud.salesOf(FIRST).size() + cloud.salesOf(SECOND).size() == sold);
      require(second.salesOf(FIRST).size() == 0, SECOND + " has received the sales of " + FIRST);
      progress.line("");
      progress.line(
          "All sites agree, and nothing was oversold: of %d bicycles, %d are sold and %d left."
              .formatted(2 * SHARE, sold, left));
      progress.line(
          "The cloud has the sales of both shops; " + SECOND + " has none of " + FIRST + "'s.");
    }

    void invoice(InvoiceFunction function) {
      await(
          "the cloud's function has an invoice for each sale",
          () -> function.invoicesOf(FIRST) == SHARE
              && function.invoicesOf(SECOND) == CUSTOMERS_OF_SECOND);
      progress.line(
          "A trigger ran the cloud's function for each sale: it wrote %d invoices, %d for the offline sales."
              .formatted(SHARE + CUSTOMERS_OF_SECOND, SHARE));
    }

    private SyncResult syncAll() {
      return cloud.shared().sync(SyncScope.ALL, LIMIT);
    }

    private boolean is(String site, State state) {
      return SiteOverview.of(NodeConnection.status(hub).getSite()).sites().stream()
          .anyMatch(entry -> entry.path().equals(site) && entry.state() == state);
    }

    private void awaitStock(long elsewhere, long inFirst) {
      List<Long> expected = List.of(elsewhere, inFirst, elsewhere);
      await("the stock is " + expected, () -> stock().equals(expected));
    }

    private List<Long> stock() {
      return List.of(
          cloud.stock().getValue(), first.stock().getValue(), second.stock().getValue());
    }

    private void show(String what) {
      List<Long> stock = stock();
      progress.line(
          "  %-54s%6d  %6d  %6d".formatted(what, stock.get(0), stock.get(1), stock.get(2)));
    }

    private void await(String claim, BooleanSupplier holds) {
      if (!Stopwatch.await(LIMIT, holds)) {
        throw new UserFailure(
            "expected within " + LIMIT.toSeconds() + " s: " + claim + ". The stock is " + stock());
      }
    }

    private static void require(boolean holds, String failure) {
      if (!holds) {
        throw new UserFailure(failure);
      }
    }

    private static List<String> names(List<NodeInfo> nodes) {
      return nodes.stream().map(NodeInfo::name).sorted().toList();
    }
  }
}

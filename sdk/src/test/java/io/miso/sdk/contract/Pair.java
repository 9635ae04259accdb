package io.miso.sdk.contract;

import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.SyncResult;
import java.time.Duration;

/** One function on two nodes, which know of each other that they run it. */
record Pair(Miso here, Miso there) {

  /** Waits until both nodes know that the other runs the function. */
  static Pair acquainted(Miso here, Miso there) {
    here.statefulObject().registerServerlessFunction();
    there.statefulObject().registerServerlessFunction();
    Pair pair = new Pair(here, there);
    Wait.until("the nodes know each other", pair::knowEachOther);
    return pair;
  }

  private boolean knowEachOther() {
    return objectHere()
        .syncAsync(Wait.PATIENCE)
        .thenCombine(
            objectThere().syncAsync(Wait.PATIENCE),
            (one, other) ->
                one.acknowledged().size() == 1 && other.acknowledged().size() == 1)
        .toCompletableFuture()
        .join();
  }

  StatefulObject objectHere() {
    return here.statefulObject();
  }

  StatefulObject objectThere() {
    return there.statefulObject();
  }

  /** What was done here is known there. */
  void syncHere() {
    sync(here);
  }

  /** What was done there is known here. */
  void syncThere() {
    sync(there);
  }

  /** Both know what both did. */
  void converge() {
    syncHere();
    syncThere();
  }

  /** Syncs from here until the other node is found to be gone. */
  SyncResult awaitUnreachable() {
    long giveUp = System.nanoTime() + Wait.PATIENCE.toNanos();
    while (System.nanoTime() < giveUp) {
      SyncResult result = here.statefulObject().sync(Duration.ofMillis(200));
      if (!result.unreachable().isEmpty()) {
        return result;
      }
    }
    throw new AssertionError("no node became unreachable within " + Wait.PATIENCE);
  }

  private static void sync(Miso miso) {
    SyncResult result = miso.statefulObject().sync(Wait.PATIENCE);
    if (!result.complete() || result.acknowledged().size() != 1) {
      throw new AssertionError("not everybody has everything: " + result);
    }
  }

  void close() {
    here.close();
    there.close();
  }
}

package guides;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.StatefulObject;

public record Stock(StatefulObject shop) {
  public void restock(String item, long amount) {
    BoundedCounter stock = shop.getBoundedCounter(item);
    stock.add(amount);
    stock.spreadContinuously();
  }

  public boolean sell(String item, long amount) {
    return shop.getBoundedCounter(item).trySubtract(amount);
  }

  public long inStock(String item) {
    return shop.getBoundedCounter(item).getValue();
  }
}

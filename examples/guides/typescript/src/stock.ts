import type { StatefulObject } from "@miso/sdk";

export async function restock(shop: StatefulObject, item: string, amount: number): Promise<void> {
  const stock = shop.getBoundedCounter(item);
  await stock.add(amount);
  await stock.spreadContinuously();
}

export function sell(shop: StatefulObject, item: string, amount: number): Promise<boolean> {
  return shop.getBoundedCounter(item).trySubtract(amount);
}

export function inStock(shop: StatefulObject, item: string): Promise<number> {
  return shop.getBoundedCounter(item).getValue();
}

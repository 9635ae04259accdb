import type { StatefulObject } from "@miso/sdk";
import type { CloudEventV1 } from "cloudevents";

export type Sale = CloudEventV1<{ value: { cents: string } }>;

export async function book(days: StatefulObject, sale: Sale): Promise<void> {
  const day = sale.time!.slice(0, 10);
  const cents = Number(BigInt(sale.data!.value.cents));
  await days.getSortedSet(day).put(sale.id, cents);
}

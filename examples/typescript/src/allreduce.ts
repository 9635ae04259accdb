import { Miso } from "@miso/sdk";

interface Event {
  name: string;
  /** The numbers to add. If omitted, the handler returns the total. */
  values?: number[];
}

// Connect once, outside the handler. The session survives while the process is frozen between invocations.
const object = Miso.open().statefulObject();

export async function handler({ name, values }: Event): Promise<{ partialSum: number } | { totalSum: number }> {
  const sum = object.getPNCounter(name);
  if (!values) {
    return { totalSum: await sum.getValue() };
  }
  const partialSum = values.reduce((a, b) => a + b, 0);
  await sum.add(partialSum);
  return { partialSum };
}

import type { StatefulObject } from "@miso/sdk";

export class SharedConfiguration {
  constructor(private readonly settings: StatefulObject) {}

  async publish(key: string, value: string): Promise<boolean> {
    const delivery = this.settings.delivery({ timeoutMs: 2_000 });
    await delivery.getLWWRegister(key).assign(value);
    return (await delivery.report()).enough;
  }

  async follow(key: string, apply: (value: string | undefined) => void): Promise<void> {
    for await (const value of this.settings.getLWWRegister(key).watch()) {
      apply(value);
    }
  }
}

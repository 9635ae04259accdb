import type { StatefulObject } from "@miso/sdk";

export class SessionStore {
  constructor(private readonly sessions: StatefulObject) {}

  async logIn(token: string, user: string, idleMs: number): Promise<void> {
    await this.sessions.withTtl(idleMs).getLWWRegister(token).assign(user);
  }

  userOf(token: string, idleMs: number): Promise<string | undefined> {
    return this.sessions.getLWWRegister(token).getAndRenew(idleMs);
  }

  async logOut(token: string): Promise<void> {
    await this.sessions.deleteCrdt(token);
  }
}

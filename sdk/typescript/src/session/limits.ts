import type { Limits as Told } from "../generated/miso/session/v1/session";
import { ProtocolFault } from "./endings";

/** What the node takes of one session. */
export type Limits = Omit<Told, "resumeMs">;

export function limitsFrom(told: Told | undefined): Limits {
  if (!told?.unanswered || !told.frameBytes || !told.references) {
    throw new ProtocolFault("the handshake announces a limit of 0");
  }
  return told;
}

/** How much may be sent before something is answered: operations, those of batches among them, and requests together. */
export class Window {
  private size = 0;
  private taken = 0;

  /** A new stream, on which nothing was sent. */
  open(size: number): void {
    this.size = size;
    this.taken = 0;
  }

  get free(): number {
    return this.size - this.taken;
  }

  get isEmpty(): boolean {
    return this.taken === 0;
  }

  take(sent: number): void {
    this.taken += sent;
  }

  giveBack(answered: number): void {
    this.taken -= answered;
  }
}

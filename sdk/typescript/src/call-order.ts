import { Unavailable } from "./errors";

const MAX_WAITING = 100_000;

/**
 * Keeps the calls of a client in order while some of them wait for a lookup. A call waits only until the earlier ones are sent,
 * so calls stay pipelined.
 */
export class CallOrder {
  private lastSent: Promise<unknown> = Promise.resolve();
  private waiting = 0;
  private isSending = false;

  /** True if a new call must wait. */
  get isBlocked(): boolean {
    return this.waiting > 0 && !this.isSending;
  }

  /** Makes a call once all earlier ones are sent; usually immediately. */
  next<T>(call: () => Promise<T>): Promise<T> {
    return this.isBlocked ? this.after(Promise.resolve(), call) : call();
  }

  /** Makes a call once its input is known and all earlier calls are sent. */
  after<I, T>(input: Promise<I>, call: (input: I) => Promise<T>): Promise<T> {
    input.catch(() => {}); // the result reports the error
    if (this.waiting >= MAX_WAITING) {
      return Promise.reject(new Unavailable(`the call was not sent, because ${MAX_WAITING} calls are waiting for the node. Retry later`));
    }
    this.waiting++;
    return new Promise((resolve, reject) => {
      this.lastSent = this.lastSent.then(async () => {
        try {
          const known = await input;
          this.isSending = true;
          resolve(call(known));
        } catch (error) {
          reject(error);
        } finally {
          this.isSending = false;
          this.waiting--;
        }
      });
    });
  }

  /** Resolves when the calls so far are sent. */
  sent(): Promise<unknown> {
    return this.lastSent;
  }
}

import { ProtocolFault } from "./endings";

/** A direct connection prefixes each message with its length (4 bytes, big-endian). */
export const LENGTH_PREFIX = 4;

/** gRPC puts a compression flag (1 byte) before the length. */
export const GRPC_PREFIX = 5;

/** The size of a prefix in bytes. */
export type Prefix = typeof LENGTH_PREFIX | typeof GRPC_PREFIX;

/** Larger than any value that a node accepts. */
export const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

/** Returns the message with its prefix. */
export function prefixed(prefix: Prefix, message: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(prefix + message.length);
  bytes[0] = 0;
  bytes.writeUInt32BE(message.length, prefix - LENGTH_PREFIX);
  bytes.set(message, prefix);
  return bytes;
}

/** Splits a stream of bytes into messages. */
export class MessageReader {
  private chunks: Buffer[] = [];
  private buffered = 0;
  /** The bytes needed to make progress: a prefix or, once that has been read, the prefix and its message. */
  private needed: number;

  constructor(private readonly prefix: Prefix) {
    this.needed = prefix;
  }

  /**
   * Returns the messages that the chunk completes. The caller must not modify the chunk afterwards. Throws a {@link ProtocolFault}
   * if a prefix is invalid.
   */
  read(chunk: Buffer): Buffer[] {
    this.buffered += chunk.length;
    if (this.buffered < this.needed) {
      this.chunks.push(chunk);
      return [];
    }
    const bytes = this.chunks.length === 0 ? chunk : Buffer.concat([...this.chunks.splice(0), chunk]);
    const messages: Buffer[] = [];
    let start = 0;
    for (this.needed = this.neededAt(bytes, 0); bytes.length - start >= this.needed; this.needed = this.neededAt(bytes, start)) {
      messages.push(bytes.subarray(start + this.prefix, start + this.needed));
      start += this.needed;
    }
    this.buffered = bytes.length - start;
    if (this.buffered > 0) {
      this.chunks.push(bytes.subarray(start));
    }
    return messages;
  }

  private neededAt(bytes: Buffer, start: number): number {
    if (bytes.length - start < this.prefix) {
      return this.prefix;
    }
    if (this.prefix === GRPC_PREFIX && bytes[start] !== 0) {
      throw new ProtocolFault("received a compressed message, but did not request compression");
    }
    const length = bytes.readUInt32BE(start + this.prefix - LENGTH_PREFIX);
    if (length > MAX_MESSAGE_BYTES) {
      throw new ProtocolFault(`received a message of ${length} bytes, but the limit is ${MAX_MESSAGE_BYTES}`);
    }
    return this.prefix + length;
  }
}

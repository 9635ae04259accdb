import { ProtocolFault } from "./endings";

/** gRPC prefixes each message with a compression flag (1 byte) and its length (4 bytes, big-endian). */
const PREFIX_BYTES = 5;

/** Larger than any value that a node accepts. */
export const MAX_MESSAGE_BYTES = 128 * 1024 * 1024;

/** Returns the message with its gRPC prefix. */
export function prefixed(message: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(PREFIX_BYTES + message.length);
  bytes.writeUInt8(0);
  bytes.writeUInt32BE(message.length, 1);
  bytes.set(message, PREFIX_BYTES);
  return bytes;
}

/** Splits the bytes of an HTTP/2 stream into gRPC messages. */
export class MessageReader {
  private chunks: Buffer[] = [];
  private buffered = 0;
  /** The bytes needed to make progress: a prefix or, once that has been read, the prefix and its message. */
  private needed = PREFIX_BYTES;

  /** Returns the messages that the chunk completes. Throws a {@link ProtocolFault} if a prefix is invalid. */
  read(chunk: Buffer): Buffer[] {
    this.chunks.push(chunk);
    this.buffered += chunk.length;
    if (this.buffered < this.needed) {
      return [];
    }
    const messages: Buffer[] = [];
    let rest = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    for (this.needed = neededFor(rest); rest.length >= this.needed; this.needed = neededFor(rest)) {
      messages.push(rest.subarray(PREFIX_BYTES, this.needed));
      rest = rest.subarray(this.needed);
    }
    this.chunks = rest.length > 0 ? [rest] : [];
    this.buffered = rest.length;
    return messages;
  }
}

function neededFor(bytes: Buffer): number {
  if (bytes.length < PREFIX_BYTES) {
    return PREFIX_BYTES;
  }
  if (bytes.readUInt8() !== 0) {
    throw new ProtocolFault("received a compressed message, but did not request compression");
  }
  const length = bytes.readUInt32BE(1);
  if (length > MAX_MESSAGE_BYTES) {
    throw new ProtocolFault(`received a message of ${length} bytes, but the limit is ${MAX_MESSAGE_BYTES}`);
  }
  return PREFIX_BYTES + length;
}

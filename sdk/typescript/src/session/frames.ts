import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { ClientFrame, CrdtName, Operation, ServerFrame } from "../generated/miso/session/v1/session";
import type { CrdtRef } from "../types";
import type { Call } from "./call";

/** An upper bound of the size of a frame without its content. */
export const FRAME_BYTES = 64;

/** An upper bound of the size of a group without its operations and names. */
export const GROUP_BYTES = 48;

/** An upper bound of the size of a packed addition. */
export const PACKED_BYTES = 10;

/** The maximum nesting of messages in a frame. A value of 32 levels in nested maps needs about 130. */
export const MESSAGE_DEPTH = 256;

/** The nesting limit of the generated code. */
const DEFAULT_DEPTH = 100;

/** A writer that has grown beyond this size is not kept. */
const MAX_SPARE_BYTES = 1024 * 1024;

/** An empty writer. Allocating and growing a new one costs more than encoding an operation. */
let spare: BinaryWriter | undefined;

function borrowWriter(): BinaryWriter {
  const writer = spare ?? new BinaryWriter();
  spare = undefined;
  return writer;
}

/** Returns a copy of the writer's bytes, and gives the writer back. */
function finish(writer: BinaryWriter): Uint8Array {
  const bytes = writer.finish();
  if (bytes.length <= MAX_SPARE_BYTES) {
    spare = writer;
  }
  return bytes;
}

export function encodeFrame(frame: NonNullable<ClientFrame["frame"]>): Uint8Array {
  return finish(ClientFrame.encode({ frame }, borrowWriter()));
}

export function encodeOperation(operation: Operation): Uint8Array {
  return finish(Operation.encode(operation, borrowWriter()));
}

export function encodeName(crdt: CrdtRef): Uint8Array {
  return finish(CrdtName.encode(crdt, borrowWriter()));
}

export function decodeFrame({ buffer, byteOffset, length }: Uint8Array): ServerFrame {
  // The reader of a Buffer would return Buffers for `bytes` fields.
  const reader: BinaryReader & { __tsProtoDecodeDepth?: number } = new BinaryReader(new Uint8Array(buffer, byteOffset, length));
  reader.__tsProtoDecodeDepth = DEFAULT_DEPTH - MESSAGE_DEPTH; // the generated code counts its depth here
  return ServerFrame.decode(reader);
}

/** Returns an upper bound of the size of a group that has only this call and names its CRDT. */
export function namedGroupBytes({ crdt, bytes }: Call): number {
  return GROUP_BYTES + Buffer.byteLength(crdt.objectId) + Buffer.byteLength(crdt.name) + bytes;
}

/** The tags within `Operations`: the field number times 8, plus the wire type. */
const Tag = {
  operations: 18,
  reference: 10,
  referenceCrdt: 8,
  referenceName: 18,
  group: 18,
  groupCrdt: 8,
  groupFirst: 16,
  groupConfirmed: 24,
  groupAdditions: 34,
  groupOperation: 42,
  groupObjectId: 50,
  groupName: 58,
  groupType: 64,
  operationAdd: 16,
  confirmation: 26,
  confirmationCrdt: 8,
  confirmationConfirmed: 16,
  confirmed: 32,
} as const;

/** Writes an `Operations` frame. Unlike the generated code, it takes operations that are already encoded, and needs no `bigint`. */
export class OperationsFrame {
  private readonly writer = borrowWriter().uint32(Tag.operations).fork();
  isEmpty = true;

  /** Adds a group of a session with a sequence. */
  namedGroup(slot: number, first: number, calls: readonly Call[]): void {
    const { objectId, name, type } = calls[0]!.crdt;
    this.beginGroup(slot, first, calls);
    this.writer.uint32(Tag.groupObjectId).string(objectId).uint32(Tag.groupName).string(name).uint32(Tag.groupType).int32(type).join();
  }

  /** Confirms the results of a session with a sequence. */
  confirmed(number: number): void {
    this.isEmpty = false;
    this.uint64(Tag.confirmed, number);
  }

  reference(crdt: number, name: Uint8Array): void {
    this.isEmpty = false;
    this.writer.uint32(Tag.reference).fork();
    this.writer.uint32(Tag.referenceCrdt).uint32(crdt).uint32(Tag.referenceName).bytes(name).join();
  }

  /** Adds a group for a bound reference. */
  group(crdt: number, first: number, confirmed: number, calls: readonly Call[]): void {
    this.beginGroup(crdt, first, calls);
    this.uint64(Tag.groupConfirmed, confirmed);
    this.writer.join();
  }

  confirmation(crdt: number, confirmed: number): void {
    this.isEmpty = false;
    this.writer.uint32(Tag.confirmation).fork().uint32(Tag.confirmationCrdt).uint32(crdt);
    this.uint64(Tag.confirmationConfirmed, confirmed);
    this.writer.join();
  }

  /** Returns the encoded frame, or `undefined` if it is empty. */
  finish(): Uint8Array | undefined {
    const bytes = finish(this.writer.join());
    return this.isEmpty ? undefined : bytes;
  }

  private beginGroup(crdt: number, first: number, calls: readonly Call[]): void {
    this.isEmpty = false;
    const writer = this.writer.uint32(Tag.group).fork().uint32(Tag.groupCrdt).uint32(crdt);
    this.uint64(Tag.groupFirst, first);
    if (calls.every((call) => call.isAddition)) {
      writer.uint32(Tag.groupAdditions).fork();
      for (const { asked } of calls) {
        this.amount(asked.amount!);
      }
      writer.join();
      return;
    }
    for (const { asked } of calls) {
      writer.uint32(Tag.groupOperation);
      if (asked.encoded) {
        writer.bytes(asked.encoded);
      } else {
        writer.fork().uint32(Tag.operationAdd);
        this.amount(asked.amount!);
        writer.join();
      }
    }
  }

  // A small number has the same encoding in a 32-bit field, and the 64-bit methods convert it to a bigint.

  private uint64(tag: number, value: number): void {
    if (value >>> 0 === value) {
      this.writer.uint32(tag).uint32(value);
    } else {
      this.writer.uint32(tag).uint64(value);
    }
  }

  private amount(amount: number | bigint): void {
    if (typeof amount === "number" && (amount | 0) === amount) {
      this.writer.sint32(amount);
    } else {
      this.writer.sint64(amount);
    }
  }
}

import type { Page, Response } from "./generated/miso/session/v1/session";
import { requireText } from "./names";
import { unexpected } from "./reading";
import type { RequestKind } from "./session/requests";
import { type TypeName, typeName } from "./types";
import type { Direct } from "./way";

/** The name and type of a CRDT. The type is `"unknown"` if a newer node has a type that this SDK does not know. */
export interface CrdtEntry {
  readonly name: string;
  readonly type: TypeName | "unknown";
}

/** The most names that the protocol allows in a page. */
const PAGE_LIMIT = 1_000;

interface Listing<T> {
  readonly request: (page: Page) => RequestKind;
  readonly read: (response: Response) => { items: T[]; next: string };
}

export function scanNames(direct: Direct, timeoutMs: number, objectId: string, prefix: string): AsyncIterableIterator<CrdtEntry> {
  return iterate(direct, timeoutMs, requireText("prefix", prefix), {
    request: (page) => ({ $case: "list", value: { objectId, page } }),
    read: ({ kind }) => {
      const { crdts, next } = kind?.$case === "list" ? kind.value : unexpected("list", kind);
      return { items: crdts.map(({ name, type }) => ({ name, type: typeName(type) ?? "unknown" })), next };
    },
  });
}

export function scanObjects(direct: Direct, timeoutMs: number, prefix: string): AsyncIterableIterator<string> {
  return iterate(direct, timeoutMs, requireText("prefix", prefix), {
    request: (page) => ({ $case: "listObjects", value: { page } }),
    read: ({ kind }) => {
      const { objectIds, next } = kind?.$case === "objectIds" ? kind.value : unexpected("objectIds", kind);
      return { items: objectIds, next };
    },
  });
}

async function* iterate<T>(direct: Direct, timeoutMs: number, prefix: string, listing: Listing<T>): AsyncGenerator<T, void, undefined> {
  let cursor = "";
  do {
    const { items, next } = await direct.request(listing.request({ prefix, cursor, limit: PAGE_LIMIT }), false, timeoutMs, listing.read);
    yield* items;
    cursor = next;
  } while (cursor);
}

// Finds the revision of the protocol that a message needs. An older node would ignore some fields of a later revision and return
// a wrong result, so the session does not send such a message.
import { CrdtType, type Delivery, type Operation, type Read, type Request, type Sync, type Watch } from "../generated/miso/session/v1/session";

/** The highest revision that this SDK uses. */
export const LATEST_REVISION = 3;

const NODE_ID = /^[0-9a-f]{32}$/;

const KINDS_OF_REVISION_1: ReadonlySet<string> = new Set<NonNullable<Operation["kind"]>["$case"]>([
  "addNewElement",
  "assignIfAbsent",
  "renewing",
  "pop",
  "spread",
]);

export function revisionOfOperation(type: CrdtType, kind: Operation["kind"]): number {
  return kind?.$case === "condition" || kind?.$case === "readVersion" ? 3 : Math.max(revisionOfType(type), Number(isOfRevision1(kind)));
}

/** Revision 2 introduced the scopes beyond the node's own site. */
export function revisionOfScope({ scope }: Delivery | Sync): number {
  return scope ? 2 : 0;
}

export function revisionOfRequest(kind: NonNullable<Request["kind"]>): number {
  if (kind.$case === "batch") {
    const { delivery, operations } = kind.value;
    const least = delivery ? Math.max(1, revisionOfScope(delivery)) : 0;
    return operations.reduce((highest, { type, operation }) => Math.max(highest, revisionOfOperation(type, operation?.kind)), least);
  }
  if (kind.$case === "query" || kind.$case === "index") {
    return 3;
  }
  if (kind.$case === "sync") {
    return revisionOfScope(kind.value);
  }
  return Number(kind.$case === "listObjects" || (kind.$case === "list" && kind.value.page !== undefined));
}

export function revisionOfWatch({ what }: Watch): number {
  if (what?.$case === "query") {
    return revisionOfType(CrdtType.DOCUMENT);
  }
  return what?.$case === "crdt" ? revisionOfType(what.value.type) : 0;
}

function revisionOfType(type: CrdtType): number {
  return type >= CrdtType.DOCUMENT ? 3 : Number(type >= CrdtType.SORTED_SET);
}

function isOfRevision1(kind: Operation["kind"]): boolean {
  if (kind?.$case === "updateField" || kind?.$case === "lasting") {
    return isOfRevision1(kind.value.operation?.kind);
  }
  if (kind?.$case === "read") {
    return isReversedOrLimited(kind.value);
  }
  return kind?.$case === "transfer" ? !NODE_ID.test(kind.value.toNodeId) : KINDS_OF_REVISION_1.has(kind?.$case ?? "");
}

function isReversedOrLimited({ what }: Read): boolean {
  return what?.$case === "range" && (what.value.reverse || what.value.limit > 0);
}

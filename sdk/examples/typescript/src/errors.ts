import { Refusal, Refusal_Reason } from "./generated/miso/session/v1/session.js";

/** The kinds of errors that all SDKs share. docs/sessions.md explains how to handle each. */
export type Kind =
  | "InvalidRequest"
  | "WrongType"
  | "InsufficientRights"
  | "LimitExceeded"
  | "NotAllowed"
  | "OutOfRange"
  | "Unavailable"
  | "Unconfirmed";

export class MisoError extends Error {
  constructor(
    readonly kind: Kind,
    message: string,
    /** The invalid field, if the node named one. */
    readonly field = "",
  ) {
    super(message);
  }
}

const KINDS: Partial<Record<Refusal_Reason, Kind>> = {
  [Refusal_Reason.INVALID]: "InvalidRequest",
  [Refusal_Reason.BATCH]: "InvalidRequest",
  [Refusal_Reason.WRONG_TYPE]: "WrongType",
  [Refusal_Reason.RIGHTS]: "InsufficientRights",
  [Refusal_Reason.LIMIT]: "LimitExceeded",
  [Refusal_Reason.TOO_LARGE]: "LimitExceeded",
  [Refusal_Reason.NOT_ALLOWED]: "NotAllowed",
  [Refusal_Reason.OUT_OF_RANGE]: "OutOfRange",
  [Refusal_Reason.UNAVAILABLE]: "Unavailable",
};

/** Converts a rejection. After an internal or unknown error, a write may or may not have been applied. */
export function refused(refusal: Refusal, changes: boolean): MisoError {
  const kind = KINDS[refusal.reason] ?? (changes ? "Unconfirmed" : "Unavailable");
  return new MisoError(kind, refusal.message, refusal.field);
}

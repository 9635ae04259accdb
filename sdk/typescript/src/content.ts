import { toWire } from "./element";
import type { CrdtType, Result, Value as WireValue } from "./generated/miso/session/v1/session";
import { type Form, dataType } from "./types";

/** The whole value of a CRDT or map field in its stored forms, as a preview returns it. */
export class Content {
  readonly form: Form | undefined;

  constructor(
    type: CrdtType,
    private readonly whole: Result,
  ) {
    this.form = dataType(type)?.form;
  }

  /** Also returns the members of a sorted set, and the one value of a counter or flag. */
  elements(): WireValue[] {
    const { kind } = this.whole;
    if (kind?.$case === "count" || kind?.$case === "flag") {
      return [toWire(kind.value)];
    }
    if (kind?.$case === "items") {
      return kind.value.items.map(({ element }) => element!);
    }
    return kind?.$case === "values" ? kind.value.elements : [];
  }

  /** Returns the fields that have a string as their key. */
  fields(): Map<string, Content> {
    const { kind } = this.whole;
    const fields = new Map<string, Content>();
    for (const { field, value } of kind?.$case === "map" ? kind.value.entries : []) {
      const { key, type } = field!;
      if (key?.kind?.$case === "text") {
        fields.set(key.kind.value, new Content(type, value!));
      }
    }
    return fields;
  }

  /** Returns the value as a condition has it; `undefined` for an absent register. */
  value(): WireValue | undefined {
    if (this.form === "entries") {
      const members = new Map<string, WireValue>();
      for (const [name, field] of this.fields()) {
        const value = field.value();
        if (value) {
          members.set(name, value);
        }
      }
      return objectOf(members);
    }
    const isSequence = this.form === "elements" || this.form === "list" || this.form === "log";
    return isSequence ? arrayOf(this.elements()) : this.elements()[0];
  }
}

export function arrayOf(elements: WireValue[]): WireValue {
  return { kind: { $case: "array", value: { elements } } };
}

export function objectOf(members: Map<string, WireValue>): WireValue {
  return { kind: { $case: "object", value: { members } } };
}

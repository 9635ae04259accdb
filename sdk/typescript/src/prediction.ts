// Predicts the stored content that a condition will see after the earlier writes of its batch. The node still compares the real
// content, so a wrong prediction can only fail the condition.
import { fromWire, toWire } from "./element";
import { CrdtType, type Field, type Operation, type Result, type Value as WireValue } from "./generated/miso/session/v1/session";
import type { Ask } from "./lookup";
import { compare } from "./order";
import { patched } from "./patches";
import { countOf, elementsOf } from "./reading";
import { identityOf } from "./seen-forms";
import { unixTimeMs } from "./session/timers";
import { type Form, dataType } from "./types";

/** A larger set or map is not read, because the node refuses to compare more than about 64 KiB anyway. */
const MAX_READ_SIZE = 10_000;

/** The content of a CRDT or map field, in its stored forms. */
export class Content {
  readonly form: Form | undefined;
  /** Also the members of a sorted set, and the one value of a counter or flag. */
  elements: WireValue[] = [];
  private children = new Map<string, { key: WireValue; content: Content }>();

  constructor(private readonly type: CrdtType) {
    this.form = dataType(type)?.form;
  }

  /** Returns the fields that have content and a string as their key. */
  fields(): Map<string, Content> {
    const fields = new Map<string, Content>();
    for (const { key, content } of this.children.values()) {
      if (key.kind?.$case === "text" && (content.elements.length > 0 || content.fields().size > 0)) {
        fields.set(key.kind.value, content);
      }
    }
    return fields;
  }

  /** Returns the whole value as a condition has it; `undefined` for an absent register. */
  value(): WireValue | undefined {
    if (this.form === "entries") {
      return { kind: { $case: "object", value: { members: new Map(Array.from(this.fields(), ([key, content]) => [key, content.value()!])) } } };
    }
    const isSequence = this.form === "elements" || this.form === "list" || this.form === "log";
    return isSequence ? { kind: { $case: "array", value: { elements: this.elements } } } : this.elements[0];
  }

  /** Returns a nested field, which it creates if necessary. */
  at(path: Field[]): Content {
    return path.reduce<Content>((map, field) => map.children.getOrInsert(idOf(field), { key: field.key!, content: new Content(field.type) }).content, this);
  }

  load({ kind }: Result): void {
    if (kind?.$case === "count" || kind?.$case === "flag") {
      this.elements = [toWire(kind.value)];
    } else if (kind?.$case === "values") {
      this.elements = kind.value.elements;
    } else if (kind?.$case === "items") {
      this.elements = kind.value.items.map(({ element }) => element!);
    } else if (kind?.$case === "map") {
      kind.value.entries.forEach(({ field, value }) => this.at([field!]).load(value!));
    }
  }

  /** @param variants the stored forms that an addition keeps instead of adding its own */
  apply({ kind }: Operation, variants: WireValue[]): void {
    const isExpired = kind?.$case === "expire" && kind.value.atMs > 0n && kind.value.atMs <= unixTimeMs();
    if (isExpired || kind?.$case === "delete" || kind?.$case === "removeKey") {
      const isKept = (key: WireValue): boolean => kind.$case === "removeKey" && identityOf(key) !== identityOf(kind.value);
      this.children = new Map([...this.children].filter(([, { key }]) => isKept(key)));
      this.elements = [];
    } else if (!variants.some((form) => this.without(form).length < this.elements.length)) {
      this.elements = this.elementsAfter(kind) ?? this.elements;
    }
  }

  /** Returns `undefined` if the operation keeps them. */
  private elementsAfter(write: Operation["kind"]): WireValue[] | undefined {
    const { elements, type } = this;
    switch (write?.$case) {
      case "addElement":
      case "addNewElement":
        return [...elements, write.value];
      case "setScore":
      case "addScore":
        return [...elements, write.value.member!];
      case "removeElement":
        return this.without(write.value);
      case "pop":
        if (this.form === "list") {
          return elements.toSpliced(write.value.last ? -1 : 0, 1);
        }
        return this.form === "elements" && elements.length > 0 ? this.without(sorted(elements)[0]!) : undefined;
      case "push":
        return write.value.front ? [write.value.element!, ...elements] : [...elements, write.value.element!];
      case "append":
        return [...elements, write.value.element!].slice(-write.value.maxLength);
      case "assign":
        if (type === CrdtType.MAX_REGISTER || type === CrdtType.MIN_REGISTER) {
          return [sorted([...elements, write.value]).at(type === CrdtType.MAX_REGISTER ? -1 : 0)!];
        }
        return [write.value];
      case "assignIfAbsent":
        return elements.length > 0 ? undefined : [write.value];
      case "patch":
        return [patched(elements[0], write.value)];
      case "add":
        return [{ kind: { $case: "whole", value: write.value + (elements[0]?.kind?.$case === "whole" ? elements[0].kind.value : 0n) } }];
      case "enable":
        return [toWire(write.value)];
      default:
        return undefined;
    }
  }

  private without(element: WireValue): WireValue[] {
    const removed = identityOf(element);
    return this.elements.filter((each) => identityOf(each) !== removed);
  }
}

/** Reads a CRDT of a type at a resolved path, and applies the earlier writes of the batch to that CRDT. */
export async function predict(ask: Ask, type: CrdtType, path: Field[], earlier: Promise<Operation[]>): Promise<Content> {
  const root = new Content(type);
  const writes = earlier.then((operations) =>
    Promise.all(operations.map((each) => unwrapped(each)).map(async (write) => ({ ...write, variants: await storedVariants(ask, path, write) }))),
  );
  const [stored, searched] = await Promise.all([read(ask, path.at(-1)?.type ?? type, path), writes]);
  root.at(path).load(stored);
  searched.forEach((write) => root.at(write.path).apply(write.operation, write.variants));
  return root.at(path);
}

async function read(ask: Ask, type: CrdtType, path: Field[]): Promise<Result> {
  const isUnpaged = type === CrdtType.OR_MAP || (dataType(type)?.form === "elements" && type !== CrdtType.MV_REGISTER);
  return isUnpaged && (await ask({ path, what: { $case: "count", value: {} } }, countOf)) > MAX_READ_SIZE
    ? { kind: undefined }
    : ask({ path, what: undefined }, (result) => result);
}

/** An operation on the CRDT or map field at a path. */
interface Write {
  readonly path: Field[];
  readonly operation: Operation;
}

function unwrapped(operation: Operation, path: Field[] = []): Write {
  const { kind } = operation;
  if (kind?.$case === "updateField") {
    return unwrapped(kind.value.operation!, [...path, kind.value.field!]);
  }
  return kind?.$case === "lasting" ? unwrapped(kind.value.operation!, path) : { path, operation };
}

/** Repeats the search that the node makes for an addition, if that is within the compared path. */
async function storedVariants(ask: Ask, compared: Field[], { path, operation }: Write): Promise<WireValue[]> {
  const { kind, variants, moreVariants } = operation;
  const isWithin = compared.every((field, level) => path[level] && idOf(path[level]) === idOf(field));
  const found = (result: Result): WireValue[] => (result.kind?.$case === "flag" ? [] : elementsOf(result)); // a flag from a primary of release 0.5
  return variants && isWithin && (kind?.$case === "addElement" || kind?.$case === "addNewElement")
    ? ask({ path, what: { $case: "contains", value: kind.value }, variants, moreVariants }, found)
    : [];
}

function idOf({ key, type }: Field): string {
  return `${type}/${identityOf(key!)}`;
}

function sorted(elements: WireValue[]): WireValue[] {
  return elements.toSorted((one, other) => compare(fromWire(one), fromWire(other)));
}

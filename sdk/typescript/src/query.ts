import { isDeepStrictEqual } from "node:util";
import { type ElementType, fromWire } from "./element";
import { InvalidRequest, WrongType } from "./errors";
import { type Filter, allOf } from "./filter";
import {
  type Change,
  IndexRequest_Action as Action,
  type QueryPage as WirePage,
  type QueryRequest,
  type Value as WireValue,
} from "./generated/miso/session/v1/session";
import { requireCount, requireName, requireText } from "./names";
import { elementsOf, unexpected } from "./reading";
import { type Lens, NOTHING, type Watch } from "./watch";
import type { Direct } from "./way";

const DEFAULT_PAGE = 100;

/** A document that a query has found, and the id of its object. */
export interface Match<T> {
  readonly objectId: string;
  readonly value: T;
}

/** A notification of a live query. A document that has left has the value that was last reported. */
export interface MatchChange<T> extends Match<T> {
  readonly kind: "entered" | "changed" | "left";
}

/** One page of a query, and how the node has found it. */
export interface QueryPage<T> {
  readonly matches: Match<T>[];
  /** Continues the query with `after`, on any node; undefined if no more documents match. */
  readonly cursor: string | undefined;
  /** The fields of the index that the node has used; none if it has scanned the function's objects. */
  readonly index: string[];
  /** The number of index entries or objects that the node has read. */
  readonly examined: number;
}

/** An index. It is not ready while this node builds it, or catches up with a burst of changes. */
export interface IndexInfo {
  readonly fields: string[];
  readonly isReady: boolean;
}

interface Source<T> {
  readonly direct: Direct;
  readonly timeoutMs: number;
  readonly type: ElementType<T>;
}

type Spec = Omit<QueryRequest, "filter"> & { readonly filter: Filter };

/**
 * An immutable selection of a function's documents of one name. `for await` fetches a page at a time.
 *
 * A query sees every write that the node has acknowledged. It is not a snapshot: a document that changes meanwhile may be missed, or
 * be on two pages.
 */
export class Query<T> implements AsyncIterable<Match<T>> {
  /** @internal */
  constructor(
    /** @internal */
    protected readonly source: Source<T>,
    /** @internal */
    protected readonly spec: Spec,
  ) {}

  /** Returns the query for the documents that also pass this filter. */
  where(filter: Filter): Query<T> {
    return this.with({ filter: this.spec.filter.and(filter) });
  }

  /** Returns the query for only the objects whose ids start with a prefix. */
  idPrefix(prefix: string): Query<T> {
    return this.with({ idPrefix: requireText("id_prefix", prefix) });
  }

  /** Adds the field at a JSON pointer to the order. The object id breaks ties. */
  orderBy(path: string): Query<T> {
    return this.with({ order: [...this.spec.order, requireText("path", path)] });
  }

  orderByDescending(path: string): Query<T> {
    return this.orderBy(`-${requireText("path", path)}`);
  }

  /** Returns the query for only the first documents. */
  limit(max: number): Query<T> {
    return this.with({ limit: requireCount("limit", max) });
  }

  /** Returns the query for the documents after a cursor of the same filter and order. */
  after(cursor: string): Query<T> {
    return this.with({ cursor: requireText("cursor", cursor) });
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Match<T>, void, undefined> {
    for await (const { matches } of this.pages(this.spec)) {
      yield* matches.map(({ objectId, value }) => matchOf(this.source.type, objectId, value!));
    }
  }

  /** Returns all matching documents, up to the limit. */
  async list(): Promise<Match<T>[]> {
    return (await this.collect(this.spec)).matches;
  }

  /** Returns the first documents, up to the limit or else 100, with the cursor of the next page. */
  page(): Promise<QueryPage<T>> {
    return this.collect({ ...this.spec, limit: this.spec.limit || DEFAULT_PAGE });
  }

  /** Returns the number of matching documents. It ignores the order, the limit and the cursor. */
  async count(): Promise<number> {
    let count = 0;
    for await (const page of this.pages({ ...this.spec, order: [], limit: 0, cursor: "", count: true })) {
      count += Number(page.count);
    }
    return count;
  }

  /**
   * Starts a live query. It yields the matching documents in their order, and then each one that enters the result, changes or
   * leaves. After a reconnect it yields only the differences. It ends if more than 10,000 documents match, unless the limit is lower.
   */
  watch(): Watch<MatchChange<T>> {
    if (this.spec.cursor) {
      throw new InvalidRequest("query", "query: a live query cannot have a cursor");
    }
    const what = { $case: "query", value: requestOf(this.spec) } as const;
    return this.source.direct.watch({ objectId: "", what }, new MatchLens(this.source.type));
  }

  private with(changes: Partial<Spec>): Query<T> {
    return new Query(this.source, { ...this.spec, ...changes });
  }

  private async collect(spec: Spec): Promise<QueryPage<T>> {
    let all: QueryPage<T> = { matches: [], cursor: undefined, index: [], examined: 0 };
    for await (const { matches, next, index, examined } of this.pages(spec)) {
      all.matches.push(...matches.map(({ objectId, value }) => matchOf(this.source.type, objectId, value!)));
      all = { matches: all.matches, cursor: next || undefined, index, examined: all.examined + Number(examined) };
    }
    return all;
  }

  /** A page can be short, or empty, even if it is not the last. */
  private async *pages(first: Spec): AsyncGenerator<WirePage, void, undefined> {
    const { direct, timeoutMs } = this.source;
    for (let spec: Spec | undefined = first; spec; ) {
      const page: WirePage = await direct.request({ $case: "query", value: requestOf(spec) }, false, timeoutMs, ({ kind }) =>
        kind?.$case === "queryPage" ? kind.value : unexpected("queryPage", kind),
      );
      yield page;
      const left: number = spec.limit - page.matches.length;
      spec = page.next && (spec.limit === 0 || left > 0) ? { ...spec, limit: Math.max(0, left), cursor: page.next } : undefined;
    }
  }
}

/** The documents of one name in all objects of a function: the query for all of them, and their indexes. */
export class Documents<T> extends Query<T> {
  /** @internal */
  constructor(direct: Direct, timeoutMs: number, name: string, type: ElementType<T>) {
    const spec = { name: requireName("name", name), idPrefix: "", filter: allOf(), order: [], limit: 0, count: false, cursor: "" };
    super({ direct, timeoutMs, type }, spec);
  }

  /**
   * Creates an index, unless it exists. Each node builds it in the background. Waits up to a second, and returns whether it is ready here.
   *
   * @param fields up to four JSON pointers: first those that queries test for equality, and then those of their order or range. A
   *   minus sign, as in `-/restarts`, makes a field descending.
   */
  async createIndex(...fields: string[]): Promise<boolean> {
    return (await this.index(Action.CREATE, fields)).some((index) => index.isReady && isDeepStrictEqual(index.fields, fields));
  }

  /** Drops an index on all nodes, if it exists. */
  async dropIndex(...fields: string[]): Promise<void> {
    await this.index(Action.DROP, fields);
  }

  /** Returns the indexes. Waits up to a second for those that are not ready. */
  indexes(): Promise<IndexInfo[]> {
    return this.index(Action.LIST, []);
  }

  private index(action: Action, fields: string[]): Promise<IndexInfo[]> {
    const value = { action, name: this.spec.name, fields: fields.map((each) => requireText("fields", each)) };
    return this.source.direct.request({ $case: "index", value }, action !== Action.LIST, this.source.timeoutMs, ({ kind }) => {
      const { indexes } = kind?.$case === "indexes" ? kind.value : unexpected("indexes", kind);
      return indexes.map((index) => ({ fields: index.fields, isReady: index.ready }));
    });
  }
}

/** Tracks the result of a live query. The name of each change is the id of a document's object. */
class MatchLens<T> implements Lens<MatchChange<T>> {
  private readonly told = new Map<string, WireValue>();

  constructor(private readonly type: ElementType<T>) {}

  isMoot({ name, value }: Change): boolean {
    return value?.kind?.$case === "done" && !this.told.has(name);
  }

  changed({ name, value }: Change): MatchChange<T> | typeof NOTHING {
    const before = this.told.get(name);
    const now = value?.kind?.$case === "done" ? undefined : elementsOf(value!)[0];
    if (isDeepStrictEqual(before, now)) {
      return NOTHING;
    }
    const match = now && this.readable(name, now);
    if (!match) {
      this.told.delete(name);
      return before ? { kind: "left", ...matchOf(this.type, name, before) } : NOTHING;
    }
    this.told.set(name, now);
    return { kind: before ? "changed" : "entered", ...match };
  }

  /** An error would end the loop over all documents, and each later one. */
  private readable(objectId: string, value: WireValue): Match<T> | undefined {
    try {
      return matchOf(this.type, objectId, value);
    } catch (error) {
      if (!(error instanceof WrongType)) {
        throw error;
      }
      process.emitWarning(`a live query omits a document: ${error.message}`, "MisoWarning");
      return undefined;
    }
  }

  differs(): never {
    return unexpected("the value of a document", undefined);
  }

  complete(): typeof NOTHING {
    return NOTHING;
  }
}

function requestOf(spec: Spec): QueryRequest {
  return { ...spec, filter: spec.filter.wire };
}

/** Names the object in a failure, because the caller does not know it. */
function matchOf<T>(type: ElementType<T>, objectId: string, value: WireValue): Match<T> {
  try {
    return { objectId, value: type.decode(fromWire(value)) };
  } catch (error) {
    throw error instanceof WrongType ? new WrongType(`cannot read the document of object '${objectId}': ${error.message}`) : error;
  }
}

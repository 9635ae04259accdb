package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.NULL;
import static io.miso.node.endpoint.http.JsonWriter.object;
import static io.miso.node.endpoint.http.Parameter.optional;
import static io.miso.node.endpoint.http.Parameter.required;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Question;
import java.util.List;
import java.util.function.Function;

/** The operation {@code scan} of each collection. A page's {@code next} holds the arguments that continue the scan. */
final class Scans {
  private static final String NAME = "scan";
  private static final int PAGE_BYTES = 64 << 10;
  private static final int DEFAULT_LIMIT = 100;

  private static final Parameter<Boolean> REVERSE =
      optional("reverse", JsonType.BOOLEAN, "True to start at the end.");
  private static final Parameter<Integer> LIMIT = optional(
      "limit",
      JsonType.smallInteger(1, 10_000),
      "The maximum page size; 100 by default. A page also ends at about 64 KiB.");
  private static final Parameter<Integer> OFFSET = optional(
      "offset", JsonType.smallInteger(0, Integer.MAX_VALUE), "The number of elements to skip.");

  private static final Parameter<Value> FROM =
      optional("from", JsonType.ELEMENT, "The inclusive lower bound.");
  private static final Parameter<Value> UNTIL =
      optional("until", JsonType.ELEMENT, "The exclusive upper bound.");
  private static final Parameter<String> PREFIX =
      optional("prefix", JsonType.STRING, "Selects the strings that start with this text.");

  private static final Parameter<Double> MIN_SCORE =
      optional("minScore", JsonType.SCORE, "The inclusive lower bound.");
  private static final Parameter<Double> MAX_SCORE =
      optional("maxScore", JsonType.SCORE, "The inclusive upper bound.");
  private static final Parameter<Value> MEMBER = required("member", JsonType.MEMBER, "The member.");
  private static final Parameter<Double> SCORE = required("score", JsonType.SCORE, "Its score.");
  private static final Parameter<Item> AFTER_MEMBER = optional(
      "after",
      JsonType.objectOf(List.of(MEMBER, SCORE))
          .map(given -> new Item(given.get(MEMBER), given.get(SCORE), "", 0)),
      "Continues after this member.");

  private static final Parameter<Item> AFTER_ID = optional(
      "after",
      JsonType.matching("[0-9]{1,20}-[0-9]{1,20}", "the id of a log entry, such as 1700000000000-0")
          .map(id -> new Item(Value.of(id), 0, id, 0)),
      "Continues after the entry with this id.");

  private Scans() {}

  /** Returns the scan of set elements or map keys. */
  static CrdtOperation ofElements(List<CrdtType> types, String summary) {
    ResultForm page = page(Schemas.ELEMENT, (result, asked) -> {
      OperationResult.Range range = (OperationResult.Range) result;
      String bound = (asked.arguments().get(REVERSE, false) ? UNTIL : FROM).name();
      Value next = range.next();
      return object(
          ResultForm.VALUE, range.values(), "next", next == null ? NULL : object(bound, next));
    });
    return CrdtOperation.of(NAME, types, summary, REVERSE, LIMIT, FROM, UNTIL, PREFIX)
        .reads(
            page,
            given -> new Question.Range(
                given.find(FROM),
                given.find(UNTIL),
                given.get(PREFIX, ""),
                PAGE_BYTES,
                given.get(REVERSE, false),
                given.get(LIMIT, DEFAULT_LIMIT)));
  }

  static CrdtOperation ofSortedSet() {
    ResultForm page = items(Schemas.SCORED_MEMBER, last -> {
      Object after = object(MEMBER.name(), last.element(), SCORE.name(), Value.of(last.score()));
      return object(AFTER_MEMBER.name(), after, OFFSET.name(), 0);
    });
    return CrdtOperation.of(
            NAME,
            List.of(CrdtType.SORTED_SET),
            "Returns a page of members, lowest score first.",
            REVERSE,
            LIMIT,
            OFFSET,
            MIN_SCORE,
            MAX_SCORE,
            AFTER_MEMBER)
        .reads(page, given -> slice(given, AFTER_MEMBER));
  }

  static CrdtOperation ofList() {
    ResultForm page = items(Schemas.ELEMENT, last -> object(OFFSET.name(), last.rank() + 1));
    return CrdtOperation.of(
            NAME, List.of(CrdtType.LIST), "Returns a page of elements.", REVERSE, LIMIT, OFFSET)
        .reads(page, given -> slice(given, AFTER_ID));
  }

  static CrdtOperation ofLog() {
    ResultForm page = items(Schemas.LOG_ENTRY, last -> object(AFTER_ID.name(), last.id()));
    return CrdtOperation.of(
            NAME,
            List.of(CrdtType.LOG),
            "Returns a page of entries, oldest first.",
            REVERSE,
            LIMIT,
            AFTER_ID)
        .reads(page, given -> slice(given, AFTER_ID));
  }

  /** Asks for one item more than the limit, which shows whether there is another page. */
  private static Question.Slice slice(Arguments given, Parameter<Item> after) {
    return new Question.Slice(
        given.get(REVERSE, false),
        given.get(OFFSET, 0),
        given.get(LIMIT, DEFAULT_LIMIT) + 1,
        given.get(MIN_SCORE, Double.NEGATIVE_INFINITY),
        given.get(MAX_SCORE, Double.POSITIVE_INFINITY),
        given.find(after));
  }

  private static ResultForm items(Object item, Function<Item, Object> continuation) {
    return page(item, (result, asked) -> {
      OperationResult.Items found = (OperationResult.Items) result;
      int limit = asked.arguments().get(LIMIT, DEFAULT_LIMIT);
      int size = Math.min(found.items().size(), limit);
      while (asked.type() == CrdtType.LOG
          && size < found.items().size()
          && found.items().get(size).id().equals(found.items().get(size - 1).id())) {
        size++; // the next page starts after this id
      }
      List<Item> page = found.items().subList(0, size);
      boolean hasMore = found.more() || limit < found.items().size();
      return object(
          ResultForm.VALUE,
          page.stream().map(each -> ResultValues.item(asked.type(), each)).toList(),
          "next",
          hasMore ? continuation.apply(page.get(size - 1)) : NULL);
    });
  }

  private static ResultForm page(Object item, ResultForm.Encoder encoder) {
    Object next = object(
        "type",
        List.of("object", "null"),
        "description",
        "The arguments to add to the request for the next page; null after the last page.");
    return new ResultForm(
        object(ResultForm.VALUE, Schemas.arrayOf(item), "next", next), List.of(), encoder);
  }
}

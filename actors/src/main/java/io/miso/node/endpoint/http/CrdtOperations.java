package io.miso.node.endpoint.http;

import static io.miso.crdt.CrdtType.BOUNDED_COUNTER;
import static io.miso.crdt.CrdtType.DW_FLAG;
import static io.miso.crdt.CrdtType.EW_FLAG;
import static io.miso.crdt.CrdtType.GCOUNTER;
import static io.miso.crdt.CrdtType.GSET;
import static io.miso.crdt.CrdtType.HYPER_LOG_LOG;
import static io.miso.crdt.CrdtType.LIST;
import static io.miso.crdt.CrdtType.LOG;
import static io.miso.crdt.CrdtType.LWW_REGISTER;
import static io.miso.crdt.CrdtType.MAX_REGISTER;
import static io.miso.crdt.CrdtType.MIN_REGISTER;
import static io.miso.crdt.CrdtType.MV_REGISTER;
import static io.miso.crdt.CrdtType.OR_MAP;
import static io.miso.crdt.CrdtType.OR_SET;
import static io.miso.crdt.CrdtType.PNCOUNTER;
import static io.miso.crdt.CrdtType.RW_SET;
import static io.miso.crdt.CrdtType.SORTED_SET;
import static io.miso.node.endpoint.http.Parameter.optional;
import static io.miso.node.endpoint.http.Parameter.required;
import static io.miso.node.endpoint.http.ResultForm.BOOLEAN;
import static io.miso.node.endpoint.http.ResultForm.INTEGER;
import static io.miso.node.endpoint.http.ResultForm.NOTHING;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Value;
import io.miso.node.endpoint.http.CrdtOperation.Plan;
import io.miso.node.operation.Condition;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The table of all operations on one CRDT. Each row is a route, an operation of a batch, and their part of the OpenAPI document. */
final class CrdtOperations {
  static final Parameter<Long> TTL =
      required("ttlMs", JsonType.integer(1, CrdtOperation.MAX_TIME_MS), "The TTL in milliseconds.");
  static final Parameter<Long> TIME = required(
      "timeMs",
      JsonType.integer(1, CrdtOperation.MAX_TIME_MS),
      "The expiry time as Unix time in milliseconds.");

  private static final Parameter<Long> AMOUNT =
      optional("amount", JsonType.integer(1, Long.MAX_VALUE), "The amount; 1 by default.");
  private static final Parameter<Value> ELEMENT =
      required("element", JsonType.ELEMENT, "The element.");
  private static final Parameter<Value> MEMBER = required("member", JsonType.MEMBER, "The member.");

  static final List<CrdtOperation> ALL = Stream.of(
          ofAnyType(),
          ofConditions(),
          ofCounters(),
          ofRights(),
          ofSets(),
          ofRegisters(),
          ofFlags(),
          ofMaps(),
          ofSortedSets(),
          ofLists(),
          ofLogs(),
          ofSketches(),
          DocumentOperations.rows())
      .flatMap(List::stream)
      .toList();

  private CrdtOperations() {}

  static Optional<CrdtOperation> find(CrdtType type, String name) {
    return ALL.stream()
        .filter(each -> each.name().equals(name) && each.types().contains(type))
        .findFirst();
  }

  static String unknown(CrdtType type, String name) {
    List<String> known = ALL.stream()
        .filter(each -> each.types().contains(type))
        .map(CrdtOperation::name)
        .toList();
    return "the type " + type.label() + " has no operation " + Problem.quote(name)
        + "; its operations are " + String.join(", ", known);
  }

  private static CrdtOperation.Builder operation(
      String name, List<CrdtType> types, String summary, Parameter<?>... parameters) {
    return CrdtOperation.of(name, types, summary, parameters);
  }

  private static List<CrdtOperation> ofAnyType() {
    List<CrdtType> expiring = Types.EXPIRING;
    List<CrdtType> collections = List.of(GSET, OR_SET, RW_SET, OR_MAP, SORTED_SET, LIST, LOG);
    return List.of(
        operation("get", Types.ALL, "Returns the value. An absent CRDT has the empty value.")
            .reads(ResultForm.WHOLE, given -> new Question.Whole()),
        operation("delete", Types.ALL, "Deletes the value. Returns true if there was content.")
            .writesWithoutTtl(BOOLEAN, given -> new Update.Delete()),
        operation("size", collections, "Returns the number of elements or keys.")
            .reads(INTEGER, given -> new Question.Count()),
        operation("expire", expiring, "Sets the TTL. Returns true if there is content.", TTL)
            .writesWithoutTtl(BOOLEAN, given -> new Update.Expire(given.get(TTL), true)),
        operation(
                "expireAt",
                expiring,
                "Sets the expiry time. Returns true if there is content.",
                TIME)
            .writesWithoutTtl(BOOLEAN, given -> new Update.Expire(given.get(TIME), false)),
        operation("persist", expiring, "Removes the expiry time. Returns true if there is content.")
            .writesWithoutTtl(BOOLEAN, given -> new Update.Expire(Deadlines.NEVER, false)),
        operation(
                "ttl", expiring, "Returns the remaining milliseconds and the expiry time, or null.")
            .reads(ResultForm.TTL, given -> new Question.End()),
        operation("getAndRenew", expiring, "Returns the value and sets its TTL.", TTL)
            .plans(true, ResultForm.WHOLE, (given, path) -> {
              Question whole = new Question(path, new Question.Whole());
              return new Plan(
                  new Step.Renew(whole, new Update.Expire(given.get(TTL), true)), whole);
            }));
  }

  private static List<CrdtOperation> ofConditions() {
    Parameter<Value> value = required(
        "value",
        JsonType.ELEMENT,
        "The expected value: an array for a set, MVRegister, list or log, and an object for a map or sorted set.");
    Parameter<String> version = required(
        "version",
        JsonType.matching(EntityTags.VERSION_PATTERN, "a version that a read returned"),
        "The result of the operation version.");
    String scope = " Without a primary, two nodes can both pass this condition.";
    return List.of(
        operation(
                "version",
                Types.ALL,
                "Returns the version. A map field has that of its outermost map.")
            .plans(
                false,
                ResultForm.STRING,
                (given, path) -> new Plan(Step.Look.VERSION, Question.WHOLE)),
        operation("requireAbsent", Types.ALL, "Rejects the batch if there is content." + scope)
            .plans(true, NOTHING, (given, path) -> require(new Condition.Absent(path))),
        operation(
                "requireEqual",
                Types.ALL,
                "Rejects the batch unless the value is equal." + scope,
                value)
            .plans(
                true,
                NOTHING,
                (given, path) -> require(new Condition.Equal(path, given.get(value)))),
        operation(
                "requireUnchanged",
                Types.ALL,
                "Rejects the batch unless the CRDT has a version." + scope,
                version)
            .plans(
                true,
                NOTHING,
                (given, path) -> require(new Condition.Unchanged(given.get(version)))));
  }

  private static Plan require(Condition condition) {
    return new Plan(new Step.Require(condition), Question.WHOLE);
  }

  private static List<CrdtOperation> ofCounters() {
    List<CrdtType> all = List.of(GCOUNTER, PNCOUNTER, BOUNDED_COUNTER);
    List<CrdtType> decreasing = List.of(PNCOUNTER, BOUNDED_COUNTER);
    return List.of(
        operation("add", all, "Adds to the counter. Returns its value.", AMOUNT)
            .writes(INTEGER, given -> new Update.CounterAdd(given.get(AMOUNT, 1L))),
        operation("subtract", decreasing, "Subtracts from the counter. Returns its value.", AMOUNT)
            .writes(INTEGER, given -> new Update.CounterSubtract(given.get(AMOUNT, 1L))));
  }

  private static List<CrdtOperation> ofRights() {
    List<CrdtType> types = List.of(BOUNDED_COUNTER);
    Parameter<String> node =
        required("node", JsonType.nonEmptyString(), "The name or id of the receiving node.");
    return List.of(
        operation("rights", types, "Returns how much this node can subtract without its peers.")
            .plans(false, INTEGER, (given, path) -> new Plan(Step.Look.RIGHTS, Question.WHOLE)),
        operation("transfer", types, "Transfers rights to another node.", node, AMOUNT)
            .writesWithoutTtl(
                NOTHING, given -> Update.OfRights.transfer(given.get(node), given.get(AMOUNT, 1L))),
        operation(
                "spread", types, "Divides the rights among the nodes. Returns this node's rights.")
            .writesWithoutTtl(INTEGER, given -> new Update.Spread(Update.Spread.Mode.ONCE)),
        operation("spreadContinuously", types, "Like spread, and keeps the rights balanced.")
            .writesWithoutTtl(INTEGER, given -> new Update.Spread(Update.Spread.Mode.CONTINUOUSLY)),
        operation("stopSpreading", types, "Ends spreadContinuously.")
            .writesWithoutTtl(NOTHING, given -> new Update.Spread(Update.Spread.Mode.STOP)));
  }

  private static List<CrdtOperation> ofSets() {
    List<CrdtType> all = List.of(GSET, OR_SET, RW_SET);
    List<CrdtType> shrinking = List.of(OR_SET, RW_SET);
    return List.of(
        operation("add", all, "Adds an element.", ELEMENT)
            .writes(NOTHING, given -> new Update.SetAdd(given.get(ELEMENT))),
        operation("addIfAbsent", all, "Adds an element. Returns true if it is new here.", ELEMENT)
            .writes(BOOLEAN, given -> new Update.SetAddNew(given.get(ELEMENT))),
        operation("remove", shrinking, "Removes an element.", ELEMENT)
            .writes(NOTHING, given -> new Update.SetRemove(given.get(ELEMENT))),
        operation("pop", shrinking, "Removes and returns the first element.")
            .writes(ResultForm.POPPED, given -> new Update.Pop(false)),
        operation("contains", all, "Returns true if the set has the element.", ELEMENT)
            .reads(BOOLEAN, given -> new Question.Contains(given.get(ELEMENT))),
        Scans.ofElements(all, "Returns a page of elements."));
  }

  private static List<CrdtOperation> ofRegisters() {
    List<CrdtType> types = List.of(MV_REGISTER, LWW_REGISTER, MAX_REGISTER, MIN_REGISTER);
    Parameter<Value> value = required("value", JsonType.ELEMENT, "The value.");
    return List.of(
        operation("assign", types, "Assigns a value.", value)
            .writes(NOTHING, given -> new Update.RegisterAssign(given.get(value))),
        operation(
                "assignIfAbsent",
                types,
                "Assigns if this node has no value. Returns true if it did.",
                value)
            .writes(BOOLEAN, given -> new Update.RegisterAssignIfAbsent(given.get(value))));
  }

  private static List<CrdtOperation> ofFlags() {
    List<CrdtType> types = List.of(EW_FLAG, DW_FLAG);
    return List.of(
        operation("enable", types, "Enables the flag.")
            .writes(NOTHING, given -> new Update.FlagAssign(true)),
        operation("disable", types, "Disables the flag.")
            .writes(NOTHING, given -> new Update.FlagAssign(false)));
  }

  private static List<CrdtOperation> ofMaps() {
    List<CrdtType> types = List.of(OR_MAP);
    Parameter<Value> key = required("key", JsonType.ELEMENT, "The key.");
    return List.of(
        operation("remove", types, "Removes the fields of all types under a key.", key)
            .writes(NOTHING, given -> new Update.MapRemove(given.get(key))),
        operation("contains", types, "Returns true if the map has the key.", key)
            .reads(BOOLEAN, given -> new Question.Contains(given.get(key))),
        Scans.ofElements(types, "Returns a page of keys."));
  }

  private static List<CrdtOperation> ofSortedSets() {
    List<CrdtType> types = List.of(SORTED_SET);
    Parameter<Double> score = required("score", JsonType.SCORE, "The score.");
    Parameter<Double> amount =
        optional("amount", JsonType.SCORE, "The amount, which can be negative; 1 by default.");
    Parameter<Boolean> reverse =
        optional("reverse", JsonType.BOOLEAN, "True to count from the highest score.");
    return List.of(
        operation(
                "put",
                types,
                "Sets a member's score. Returns true if the member is new.",
                MEMBER,
                score)
            .writes(BOOLEAN, given -> new Update.SetScore(given.get(MEMBER), given.get(score))),
        operation("add", types, "Adds to a member's score. Returns the new score.", MEMBER, amount)
            .writes(
                ResultForm.NEW_SCORE,
                given -> new Update.AddScore(given.get(MEMBER), given.get(amount, 1.0))),
        operation("remove", types, "Removes a member. Returns true if it was present.", MEMBER)
            .writes(BOOLEAN, given -> new Update.SetRemove(given.get(MEMBER))),
        operation("popMin", types, "Removes and returns the member with the lowest score.")
            .writes(ResultForm.POPPED_MEMBER, given -> new Update.Pop(false)),
        operation("popMax", types, "Removes and returns the member with the highest score.")
            .writes(ResultForm.POPPED_MEMBER, given -> new Update.Pop(true)),
        operation("score", types, "Returns a member's score, or null.", MEMBER)
            .reads(ResultForm.SCORE, given -> new Question.Member(given.get(MEMBER), false)),
        operation("rank", types, "Returns a member's position from 0, or null.", MEMBER, reverse)
            .reads(
                ResultForm.RANK,
                given -> new Question.Member(given.get(MEMBER), given.get(reverse, false))),
        Scans.ofSortedSet());
  }

  private static List<CrdtOperation> ofLists() {
    List<CrdtType> types = List.of(LIST);
    return List.of(
        operation("pushBack", types, "Adds an element at the end. Returns the length.", ELEMENT)
            .writes(INTEGER, given -> new Update.Push(given.get(ELEMENT), false)),
        operation("pushFront", types, "Adds an element at the front. Returns the length.", ELEMENT)
            .writes(INTEGER, given -> new Update.Push(given.get(ELEMENT), true)),
        operation("popBack", types, "Removes and returns the last element.")
            .writes(ResultForm.POPPED, given -> new Update.Pop(true)),
        operation("popFront", types, "Removes and returns the first element.")
            .writes(ResultForm.POPPED, given -> new Update.Pop(false)),
        Scans.ofList());
  }

  private static List<CrdtOperation> ofLogs() {
    Parameter<Integer> maxLength = optional(
        "maxLength",
        JsonType.smallInteger(0, Integer.MAX_VALUE),
        "If above 0, the oldest entries beyond this number are removed.");
    return List.of(
        operation("append", List.of(LOG), "Adds an entry. Returns its id.", ELEMENT, maxLength)
            .writes(
                ResultForm.STRING,
                given -> new Update.Append(given.get(ELEMENT), given.get(maxLength, 0))),
        Scans.ofLog());
  }

  private static List<CrdtOperation> ofSketches() {
    return List.of(operation("add", List.of(HYPER_LOG_LOG), "Counts an element.", ELEMENT)
        .writes(NOTHING, given -> new Update.SetAdd(given.get(ELEMENT))));
  }
}

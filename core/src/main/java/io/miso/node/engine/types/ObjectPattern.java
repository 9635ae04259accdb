package io.miso.node.engine.types;

import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.operation.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The forms of an object, some of whose members may be absent or null.
 *
 * @param members sorted by name
 * @param requiredEnd the index after the last required member
 */
record ObjectPattern(List<Member> members, int requiredEnd) implements FormPattern {

  record Member(String name, boolean isOptional, FormPattern forms) {}

  static ObjectPattern of(ObjectValue object, PrimitiveIterator.OfInt inner, Zones zones) {
    List<Member> members = new ArrayList<>();
    int requiredEnd = 0;
    for (Map.Entry<String, Value> member : object.members().entrySet()) {
      int bits = inner.nextInt();
      boolean isOptional = (bits & Variants.OPTIONAL) != 0;
      FormPattern forms = FormPattern.of(member.getValue(), bits, inner, zones);
      if (isOptional && (bits & Variants.DROPPED) != 0) {
        continue;
      }
      members.add(new Member(
          member.getKey(), isOptional, (bits & Variants.NULL) == 0 ? forms : new OrNull(forms)));
      requiredEnd = isOptional ? requiredEnd : members.size();
    }
    return new ObjectPattern(members, requiredEnd);
  }

  @Override
  public boolean matches(Value stored) {
    if (!(stored instanceof ObjectValue object)) {
      return false;
    }
    Map<String, Value> given = object.members();
    int present = 0;
    for (Member member : members) {
      Value value = given.get(member.name());
      if (value == null ? !member.isOptional() : !member.forms().matches(value)) {
        return false;
      }
      present += value == null ? 0 : 1;
    }
    return present == given.size();
  }

  @Override
  public Value least() {
    return completed(new TreeMap<>(), 0);
  }

  /** Follows the stored members while they match. The last chance to branch off to a greater form gives the least such form. */
  @Override
  public @Nullable Value above(Value stored) {
    if (!(stored instanceof ObjectValue object)) {
      return new Exact(least()).above(stored);
    }
    List<Map.Entry<String, Value>> given = List.copyOf(object.members().entrySet());
    Branch last = null;
    int kept = 0;
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      int order =
          kept == given.size() ? 1 : member.name().compareTo(given.get(kept).getKey());
      if (order > 0) {
        last = new Branch(kept, i, member.forms().least());
        break;
      }
      if (order == 0) {
        Value value = given.get(kept).getValue();
        Branch here = branch(kept, i, value);
        last = here == null ? last : here;
        if (!member.forms().matches(value)) {
          break;
        }
        kept++;
      } else if (!member.isOptional()) {
        break;
      }
    }
    return last == null ? null : bound(given, last);
  }

  /** A form that keeps the first stored members, and continues with a value for the member at an index. */
  private record Branch(int kept, int index, Value value) {}

  /** Raises the value of a member, or else omits the member, because the next one has a greater name. */
  private @Nullable Branch branch(int kept, int index, Value stored) {
    Value greater = members.get(index).forms().above(stored);
    if (greater != null) {
      return new Branch(kept, index, greater);
    }
    return members.get(index).isOptional() && index + 1 < members.size()
        ? new Branch(kept, index + 1, members.get(index + 1).forms().least())
        : null;
  }

  private Value bound(List<Map.Entry<String, Value>> given, Branch branch) {
    Map<String, Value> start = new TreeMap<>();
    given
        .subList(0, branch.kept())
        .forEach(member -> start.put(member.getKey(), member.getValue()));
    start.put(members.get(branch.index()).name(), branch.value());
    return completed(start, branch.index() + 1);
  }

  /** Appends the least continuation, which has all members up to the last required one. */
  private Value completed(Map<String, Value> start, int from) {
    for (int i = from; i < requiredEnd; i++) {
      start.put(members.get(i).name(), members.get(i).forms().least());
    }
    return Value.object(start);
  }
}

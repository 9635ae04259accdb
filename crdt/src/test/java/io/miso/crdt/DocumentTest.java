package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.miso.crdt.DocumentException.Reason;
import io.miso.crdt.DocumentPatch.Edit;
import io.miso.crdt.DocumentPatch.Op;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The operations of a document, its merge rules by example, and its limits. */
final class DocumentTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final ReplicaId C = new ReplicaId(3, 1, 1);

  /** @param edits separated by semicolons, each an operation, a path or a dot for the root, and a value */
  private static DocumentPatch patch(String edits) {
    List<Edit> parsed = new ArrayList<>();
    for (String edit : edits.split(";", -1)) {
      String[] parts = edit.trim().split(" ", 3);
      JsonPointer path = JsonPointer.parse(parts[1].equals(".") ? "" : parts[1]);
      Op op = Op.valueOf(parts[0]);
      if (op == Op.MOVE || op == Op.COPY) {
        parsed.add(
            new Edit(op, path, Value.nullValue(), JsonPointer.parse(parts[2]), Value.nullValue()));
      } else if (op == Op.CHANGE) {
        List<Value> both = ((ArrayValue) Json.of("[" + parts[2] + "]")).elements();
        // Further paths are assigned as a whole, and an object has the shapes.
        Set<JsonPointer> whole = new HashSet<>();
        Map<JsonPointer, ArrayShape> shapes = new HashMap<>();
        for (Value mark : both.subList(2, both.size())) {
          if (mark instanceof ObjectValue object) {
            object
                .members()
                .forEach((at, shape) -> shapes.put(
                    JsonPointer.parse(at), ArrayShape.valueOf(((Value.Text) shape).value())));
          } else {
            whole.add(JsonPointer.parse(((Value.Text) mark).value()));
          }
        }
        parsed.add(new Edit(op, path, both.get(1), JsonPointer.ROOT, both.get(0), whole, shapes));
      } else {
        parsed.add(new Edit(op, path, parts.length < 3 ? Value.nullValue() : Json.of(parts[2])));
      }
    }
    DocumentPatch patch = new DocumentPatch(parsed);
    assertThat(DocumentPatch.parse(patch.toValue())).isEqualTo(patch);
    return patch;
  }

  static Mutation<Document> edit(Document state, ReplicaId writer, long clock, String edits) {
    Mutation<Document> mutation = edits.equals("delete")
        ? state.delete()
        : state.edit(writer, clock, patch(edits), Document.MAX_WEIGHT);
    assertThat(state.join(mutation.delta())).isEqualTo(mutation.state());
    return mutation;
  }

  private static Document document(String value) {
    return value == null
        ? Document.empty()
        : edit(Document.empty(), C, 1, "SET . " + value).state();
  }

  private static Document document(Value value) {
    return Document.empty().set(C, 1, JsonPointer.ROOT, value).state();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      {a:1}        | ADD /b [1,{c:null}]               | {a:1,b:[1,{c:null}]}
      {a:[1,2]}    | ADD /a/0 0; ADD /a/2 x; ADD /a/- 3 | {a:[0,1,x,2,3]}
      {a:[1,2]}    | SET /a/1 {}; REMOVE /a/0          | {a:[{}]}
      {a:1}        | UNSET /b/c; UNSET /a              | {}
      {a:{b:1}}    | COPY /c /a; MOVE /d /a/b          | {a:{},c:{b:1},d:1}
      [1,2,3]      | MOVE /2 /0; TEST . [2,3,1]        | [2,3,1]
      {a:null}     | INCREMENT /a 2; INCREMENT /b 0.5; INCREMENT /b 1 | {a:2,b:1.5}
      {a:null}     | APPEND /a 1; APPEND /b 2          | {a:[1],b:[2]}
      {a:1}        | DEFAULT /a 2; DEFAULT /b 3        | {a:1,b:3}
      {a:{b:1,c:2},d:[1]} | MERGE . {a:{b:null,e:{f:null}},d:[null]} | {a:{c:2,e:{}},d:[null]}
                   | MERGE . {a:1,b:null}              | {a:1}
      {a:1,new:2}  | CHANGE . {a:1,b:0} {b:0,c:3}      | {new:2,c:3}
      {}           | CHANGE . {o:{x:0,y:0}} {o:{x:1,y:0}} | {o:{x:1,y:0}}
      [{id:1,new:1},{id:2,new:2}] | CHANGE . [{id:1},{id:2}] [{id:2},{id:1}] | [{id:2,new:2},{id:1,new:1}]
      [{id:1,n:1,new:1},{id:2,n:1,new:2}] | CHANGE . [{id:1,n:1},{id:2,n:1}] [{id:2,n:5}] | [{id:2,n:5,new:2}]
      [b,a,b,c]    | CHANGE . [a,b,c] [a,c,d]          | [a,c,d]
      {a:null}     | INSERT /a/0 1; INSERT /b/0 2; INSERT /b/- 3 | {a:[1],b:[2,3]}
      [{t:hot,at:11},{t:hot,at:21,ok:0}] | CHANGE . [{t:hot,at:10,ok:0},{t:hot,at:20,ok:0}] [{t:hot,at:20,ok:0}] | [{t:hot,at:21,ok:0}]
      [{id:2,n:0,new:2},{id:1,n:0,new:1}] | CHANGE . [{id:1,n:0},{id:2,n:0}] [{id:1,n:5},{id:2,n:0}] | [{id:2,n:0,new:2},{id:1,n:5,new:1}]
      [{t:a,x:11,y:21,new:1},{t:a}] | CHANGE . [{t:a,x:10,y:20},{t:a,x:0,y:0}] [{t:a,x:10,y:20}] | [{t:a,x:11,y:21,new:1}]
      [{k:a,n:1,new:1},{k:b,n:2,new:2}] | CHANGE . [{k:a,n:1},{k:b,n:2}] [{k:b,n:1}] | [{k:b,n:1}]
      [{k:a,n:1,new:1}] | CHANGE . [{k:a,n:1}] [{k:b,n:1},{k:a,n:2}] | [{k:b,n:1},{k:a,n:2}]
      [{id:a,n:1,new:1},{id:b,n:2,new:2}] | CHANGE . [{id:a,n:1},{id:b,n:2}] [{id:b,n:1}] | [{id:b,n:1,new:2}]
      [{id:a,n:1,new:1}] | CHANGE . [{id:a,n:1}] [{id:b,n:1},{id:a,n:2}] | [{id:b,n:1},{id:a,n:2,new:1}]
      [{id:1,n:1,m:1,new:1}] | CHANGE . [{id:1,n:1,m:1}] [{id:1,n:2,m:2}] | [{id:1,n:2,m:2,new:1}]
      [{id:1,n:1,m:1,new:1}] | CHANGE . [{id:1,n:1,m:1}] [{id:2,n:1,m:1}] | [{id:2,n:1,m:1}]
      [{id:1,n:2,new:1},{id:2,n:1,new:2}] | CHANGE . [{id:1,n:2},{id:2,n:1}] [{id:2,n:4},{id:1,n:3}] | [{id:2,n:4,new:2},{id:1,n:3,new:1}]
      [{id:2,n:0,m:0,new:2},{id:1,n:0,m:0}] | CHANGE . [{id:1,n:0,m:0},{id:2,n:0,m:0}] [{id:1,n:0,m:0},{id:2,n:5,m:5}] | [{id:2,n:5,m:5,new:2},{id:1,n:0,m:0}]
      [{sku:a,n:1,m:1,new:1}] | CHANGE . [{sku:a,n:1,m:1}] [{sku:a,n:2,m:2}] | [{sku:a,n:2,m:2,new:1}]
      [{u:c,n:1,m:1,new:1},{u:c,n:2,m:2}] | CHANGE . [{u:c,n:1,m:1},{u:c,n:2,m:2}] [{u:c,n:3,m:3},{u:c,n:4,m:4}] | [{u:c,n:3,m:3},{u:c,n:4,m:4}]
      [x,y]        | CHANGE . [X,Y] [Y,Z]              | [Y,Z]
      """)
  void anEdit_hasItsResult(String before, String edits, String after) {
    assertThat(edit(document(before), A, 2, edits).state().value()).contains(Json.of(after));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                 | SET /a 1            | MISMATCH
      {a:1}      | SET /a/b 1          | MISMATCH
      {a:[1]}    | SET /a/1 1          | MISMATCH
      {a:[1]}    | ADD /a/2 1          | MISMATCH
      {a:x}      | INCREMENT /a 1      | MISMATCH
      {a:1}      | APPEND /a 1         | MISMATCH
      {a:{}}     | INSERT /a/0 1       | MISMATCH
      {a:1}      | REPLACE /b 1        | MISMATCH
      {a:1}      | SET /a 2; TEST /a 1 | TEST_FAILED
      {a:1}      | INCREMENT /a x      | INVALID
      {a:{}}     | MOVE /a/b /a        | INVALID
      {a:1}      | SET . null          | INVALID
      {a:1}      | REMOVE .            | INVALID
      {a:1}      | INCREMENT /a 9223372036854775807 | OUT_OF_RANGE
      {a:1e308}  | INCREMENT /a 1e308  | OUT_OF_RANGE
      """)
  void anImpossibleEdit_isRefused(String before, String edits, Reason reason) {
    assertThat(refusal(document(before), patch(edits))).isEqualTo(reason);
  }

  private static Reason refusal(Document state, DocumentPatch patch) {
    return catchThrowableOfType(
            DocumentException.class, () -> state.edit(A, 2, patch, Document.MAX_WEIGHT))
        .reason();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
      {a:0,b:0}   | SET /a 1             | SET /b 2             | {a:1,b:2}
      {a:0}       | SET /a 1             | SET /a 2             | {a:2}
      {a:0}       | SET /a 1             | UNSET /a             | {a:1}
      {n:1}       | INCREMENT /n 2       | INCREMENT /n 4       | {n:7}
      {}          | INCREMENT /n 2       | INCREMENT /n 4       | {n:6}
      {n:1}       | SET /n 10            | INCREMENT /n 4       | {n:10}
                  | SET . {a:1,b:1}      | SET . {b:2,c:2}      | {a:1,b:2,c:2}
                  | DEFAULT . {a:0,b:0}; SET /a 1 | DEFAULT . {a:0,b:0}; SET /b 2 | {a:1,b:2}
      {o:{x:0,y:0}} | SET /o {x:1,y:1}   | SET /o/x 2           | {o:{x:1,y:1}}
      {o:{x:0,y:0}} | UNSET /o           | SET /o/x 2           | {}
      {a:0,b:0}   | delete               | SET /a 1             |
      {a:0,b:0}   | delete               | SET . {a:1,b:1}      | {a:1,b:1}
      {l:[0]}     | APPEND /l 1          | APPEND /l 2          | {l:[0,1,2]}
      {}          | APPEND /l 1          | APPEND /l 2          | {l:[1,2]}
      {p:[0,0]}   | SET /p [1,1]         | SET /p [2,2]         | {p:[2,2]}
      {p:[1,2]}   | CHANGE /p [1,2] [2,1] | CHANGE /p [1,2] [5,6] | {p:[5,6]}
      {p:[70,70]} | CHANGE /p [70,70] [80,70] | CHANGE /p [70,70] [70,90] | {p:[80,90]}
      {d:[2027,1,15]} | CHANGE . {d:[2027,1,15]} {d:[2027,1,31]} | CHANGE . {d:[2027,1,15]} {d:[2027,2,15]} | {d:[2027,2,15]}
      {d:[2027,1,15]} | CHANGE . {d:[2027,1,15]} {d:[2027,1,31]} {/d:TUPLE} | CHANGE . {d:[2027,1,15]} {d:[2027,2,15]} {/d:TUPLE} | {d:[2027,2,15]}
      {l:[2027,1,15]} | CHANGE . {l:[2027,1,15]} {l:[2027,1,31]} {/l:LIST} | CHANGE . {l:[2027,1,15]} {l:[2027,2,15]} {/l:LIST} | {l:[2027,2,31]}
      {l:[2027,1,15]} | CHANGE . {l:[2027,1,15]} {l:[2027,1,31]} {/l:LIST} | APPEND /l 4 | {l:[2027,1,31,4]}
      {s:[2027,1,15]} | CHANGE . {s:[2027,1,15]} {s:[2027,1,31]} {/s:ORDERED_SET} | CHANGE . {s:[2027,1,15]} {s:[2027,2,15]} {/s:ORDERED_SET} | {s:[2027,2,31]}
      [[8,0]]     | CHANGE . [[8,0]] [[8,0,5]] /0 | CHANGE . [[8,0]] [[8,0,6]] /0 | [[8,0,6]]
      [{id:1,t:[8,0]}] | CHANGE . [{id:1,t:[8,0]}] [x,{id:1,t:[9,0]}] /1/t | CHANGE . [{id:1,t:[8,0]}] [{id:1,t:[8,15]}] /0/t | [x,{id:1,t:[8,15]}]
      [{id:1,n:1},{id:2,n:1}] | CHANGE . [{id:1,n:1},{id:2,n:1}] [{id:2,n:1},{id:1,n:2}] | SET /1/n 9 | [{id:2,n:9},{id:1,n:2}]
      [{id:1,n:1},{id:2,n:1}] | CHANGE . [{id:1,n:1},{id:2,n:1}] [{id:2,n:2},{id:1,n:1}] | SET /0/n 9 | [{id:2,n:2},{id:1,n:9}]
      [{id:s,n:1},{id:s,n:2}] | CHANGE . [{id:s,n:1},{id:s,n:2}] [{id:s,n:2},{id:s,n:3}] | CHANGE . [{id:s,n:1},{id:s,n:2}] [{id:s,n:2},{id:s,n:4}] | [{id:s,n:2},{id:s,n:3},{id:s,n:4}]
      {p:[10,20]} | CHANGE /p [10,20] [11,20] | CHANGE /p [10,20] [10,21] | {p:[11,21]}
      {l:[1,2,3]} | CHANGE /l [1,2,3] [1,3] | APPEND /l 4         | {l:[1,3,4]}
      {l:[5,4]}   | CHANGE /l [5,4] [5,4,3] | CHANGE /l [5,4] [5,4,2] | {l:[5,4,3,2]}
      [{n:1},{n:2}] | SET /1/n 3         | ADD /0 x             | [x,{n:1},{n:3}]
      [a,b]       | CHANGE . [a,b] [b,c] | CHANGE . [a,b] [a,b,d] | [b,c,d]
                  | DEFAULT . {p:[0,0]}; CHANGE /p [0,0] [5,7] | DEFAULT . {p:[0,0]} | {p:[5,7]}
                  | DEFAULT . {p:[0,0]}; SET /p/0 5 | SET . {p:[1]} | {p:[1]}
                  | DEFAULT . {l:null,n:null}; APPEND /l 1; INCREMENT /n 1 | DEFAULT . {l:null,n:null} | {l:[1],n:1}
                  | DEFAULT . {t:[8,0,30]} | DEFAULT . {t:[9,15]} | {t:[9,15]}
                  | DEFAULT . [{id:a,n:0}]; SET /0/n 9; APPEND . x | DEFAULT . [{id:b,n:0}] | [{id:b,n:0},x]
                  | DEFAULT . {l:[a]}    | DEFAULT . {}; APPEND /l b | {l:[a,b]}
      {}          | CHANGE . {l:[]} {l:[a]} | CHANGE . {l:[]} {l:[b]} | {l:[a,b]}
      {}          | CHANGE . {l:null} {l:[a]} | CHANGE . {l:null} {l:[b,c]} | {l:[a,b,c]}
      {l:null}    | CHANGE . {l:null} {l:[1]} | CHANGE . {} {l:[2]} | {l:[1,2]}
      {l:[]}      | CHANGE . {} {l:[a]}  | CHANGE . {} {l:[b]}  | {l:[a,b]}
      {}          | CHANGE . {} {l:[a]}  | CHANGE . {} {l:[]}   | {l:[a]}
      {}          | CHANGE . {} {o:{n:1,l:[a]}} | CHANGE . {o:null} {o:{n:2,l:[b]}} | {o:{n:2,l:[a,b]}}
      {}          | CHANGE . {} {p:[1,2]} | CHANGE . {} {p:[3,4]} | {p:[3,4]}
      {}          | CHANGE . {} {p:[a,1]} | CHANGE . {} {p:[b,2]} | {p:[b,2]}
      {}          | CHANGE . {} {p:[a,b]} {/p:TUPLE} | CHANGE . {} {p:[c,d]} {/p:TUPLE} | {p:[c,d]}
      {p:[a,b]}   | CHANGE . {p:[a,b]} {p:[c,b]} {/p:TUPLE} | CHANGE . {p:[a,b]} {p:[d,b]} {/p:TUPLE} | {p:[d,b]}
      {p:[a,b]}   | CHANGE . {p:[a,b]} {p:[b,a]} {/p:TUPLE} | CHANGE . {p:[a,b]} {p:[a,c]} {/p:TUPLE} | {p:[b,c]}
      {}          | CHANGE . {p:[a,1]} {p:[b,1]} {/p:TUPLE} | CHANGE . {p:[a,1]} {p:[c,2]} {/p:TUPLE} | {p:[c,2]}
      {p:[a,b,c]} | CHANGE . {p:[a,b,c]} {p:[a,b]} {/p:TUPLE} | APPEND /p d | {p:[a,b,d]}
      {s:[a,b]}   | CHANGE . {s:[a,b]} {s:[b]} {/s:SET} | CHANGE . {s:[a,b]} {s:[b,c,a]} {/s:SET} | {s:[b,c]}
      {s:[1,2,3]} | CHANGE . {s:[1,2,3]} {s:[2,3,4]} {/s:SET} | CHANGE . {s:[1,2,3]} {s:[1,3]} {/s:SET} | {s:[3,4]}
      {s:[1,2,3]} | CHANGE . {s:[1,2,3]} {s:[2,3,4]} {/s:ORDERED_SET} | CHANGE . {s:[1,2,3]} {s:[0,1,2]} {/s:ORDERED_SET} | {s:[0,2,4]}
      {s:[a,b,c]} | CHANGE . {s:[a,b,c]} {s:[b,c,a]} {/s:ORDERED_SET} | REMOVE /s/1 | {s:[c,a]}
      {}          | CHANGE . {} {s:[1,2]} {/s:SET} | CHANGE . {} {s:[3,4]} {/s:SET} | {s:[1,2,3,4]}
      {s:[{u:a,r:1,x:9}]} | CHANGE . {s:[{u:a,r:1}]} {s:[{u:b,r:1}]} {/s:SET} | CHANGE . {s:[{u:a,r:1}]} {s:[{u:a,r:2}]} {/s:SET} | {s:[{u:b,r:1},{u:a,r:2,x:9}]}
      {s:[{u:a,r:1,x:9}]} | CHANGE . {s:[{u:a,r:1}]} {s:[{u:b,r:1}]} {/s:ORDERED_SET} | CHANGE . {s:[{u:a,r:1}]} {s:[{u:a,r:2}]} {/s:ORDERED_SET} | {s:[{u:b,r:1},{u:a,r:2,x:9}]}
      {s:[{id:1,u:a,r:1}]} | CHANGE . {s:[{id:1,u:a,r:1}]} {s:[{id:1,u:b,r:1}]} {/s:SET} | CHANGE . {s:[{id:1,u:a,r:1}]} {s:[{id:1,u:a,r:2}]} {/s:ORDERED_SET} | {s:[{id:1,u:b,r:2}]}
      {o:null}    | CHANGE . {o:null} {o:{x:1,y:null}} | CHANGE . {o:null} {o:{x:null,y:2}} | {o:{x:1,y:2}}
      {o:{x:1}}   | CHANGE . {o:{x:1}} {o:{x:2}} | CHANGE . {o:{x:1}} {o:{x:null}} | {o:{x:null}}
      [[b,a],[x]] | CHANGE . [[a,b],[x]] [[a,b],[x,y]] {/0:SET,/1:SET} | CHANGE . [[a,b],[x]] [[a,b],[x,z]] {/0:SET,/1:SET} | [[b,a],[x,y,z]]
      {s:[a,a,b]} | CHANGE . {s:[a,a,b]} {s:[b,a]} {/s:SET} | APPEND /s c | {s:[a,b,c]}
      {s:[a]}     | CHANGE . {s:[a]} {s:[a,a]} {/s:SET} | APPEND /s c | {s:[a,a,c]}
      {p:[a,b,c]} | CHANGE . {p:[a,b]} {p:[x,b]} {/p:TUPLE} | SET /p/2 d | {p:[x,b,d]}
      {p:[{id:a,u:1},{id:b,u:2}]} | CHANGE . {p:[{id:a},{id:b}]} {p:[{id:b,n:3},{id:a}]} {/p:TUPLE} | SET /q 1 | {p:[{id:b,n:3,u:2},{id:a,u:1}],q:1}
      {p:[a,b]}   | CHANGE . {p:[a,b,null]} {p:[a,y,null]} {/p:TUPLE} | CHANGE . {p:[a,b]} {p:[x,b]} {/p:TUPLE} | {p:[x,y]}
      {}          | CHANGE . {} {t:[8]} /t | CHANGE . {} {t:[9]} /t | {t:[9]}
      {o:null}    | CHANGE . {o:{x:0,y:0}} {o:{x:1,y:0}} | CHANGE . {o:{x:0,y:0}} {o:{x:0,y:2}} | {o:{x:1,y:2}}
      [a]         | CHANGE . [a] [b]     | CHANGE . [a] [c]     | [b,c]
      [{i:1,t:a,ok:0}] | CHANGE . [{i:1,t:a,ok:0}] [{i:2,t:b,ok:0}] | SET /0/ok 1 | [{i:2,t:b,ok:0}]
      [{i:1,t:a,ok:0}] | CHANGE . [{i:1,t:a,ok:0}] [{i:1,t:b,ok:0}] | SET /0/ok 1 | [{i:1,t:b,ok:1}]
      {a:0}       | SET /a {x:1}         | SET /a [1]           | {a:[1]}
      {a:0}       | SET /a 5; INCREMENT /a 1 | SET /a x         | {a:x}
      """)
  void concurrentEdits_merge(String before, String earlier, String later, String merged) {
    Document start = document(before);
    Document one = edit(start, B, 10, earlier).state();
    Document other = edit(start, A, 20, later).state();
    assertThat(one.join(other)).isEqualTo(other.join(one));
    assertThat(one.join(other).value().orElse(null))
        .isEqualTo(merged == null ? null : Json.of(merged));
  }

  @Test
  void changeOfALargeSet_keepsTheUnknownMembersOfElementsWithAnId() {
    int size = 1_000;
    IntFunction<Value> stored = id -> Json.of("{id:" + id + ",n:0,new:1}");
    IntFunction<Value> view = index -> Json.of("{id:" + (size - 1 - index) + ",n:0}");
    List<Value> old = IntStream.range(0, size).mapToObj(view).toList();
    List<Value> next = new ArrayList<>(old);
    next.set(size - 1, Json.of("{id:0,n:5}"));
    List<Value> elements =
        new ArrayList<>(IntStream.range(0, size).mapToObj(stored).toList());
    Edit change = new Edit(
        Op.CHANGE, JsonPointer.ROOT, Value.array(next), JsonPointer.ROOT, Value.array(old));

    Document changed = document(Value.array(elements))
        .edit(A, 2, new DocumentPatch(List.of(change)), Document.MAX_WEIGHT)
        .state();

    elements.set(0, Json.of("{id:0,n:5,new:1}"));
    assertThat(changed.value()).contains(Value.array(elements));
  }

  @Test
  void anyChange_leadsToItsValue() {
    Cases.forAll(getClass(), "anyChange_leadsToItsValue", random -> {
      Value old = Value.array(List.of(randomValue(random, 3)));
      Document state = document(old);
      for (int step = 0; step < 10; step++) {
        Value next = Value.array(List.of(randomValue(random, 3)));
        Edit change = new Edit(Op.CHANGE, JsonPointer.ROOT, next, JsonPointer.ROOT, old);
        state = state
            .edit(A, 2, new DocumentPatch(List.of(change)), Document.MAX_WEIGHT)
            .state();
        assertThat(state.value()).as("from %s", old).contains(next);
        old = next;
      }
    });
  }

  @Test
  void anyChangeOfATupleOrSet_leadsToItsElements() {
    Cases.forAll(getClass(), "anyChangeOfATupleOrSet_leadsToItsElements", random -> {
      List<ArrayShape> shapes = List.of(ArrayShape.values());
      ArrayShape shape = shapes.get(random.nextInt(shapes.size()));
      Document state = document(Value.array(List.of()));
      List<Value> old = List.of();
      for (int step = 0; step < 10; step++) {
        List<Value> next = Stream.concat(
                old.stream().filter(each -> random.nextBoolean()),
                Stream.generate(() -> randomValue(random, 2)).limit(random.nextInt(4)))
            .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(next, random);
        Edit change = new Edit(
            Op.CHANGE,
            JsonPointer.ROOT,
            Value.array(next),
            JsonPointer.ROOT,
            Value.array(old),
            Set.of(),
            Map.of(JsonPointer.ROOT, shape));
        state = state
            .edit(A, 2, new DocumentPatch(List.of(change)), Document.MAX_WEIGHT)
            .state();
        List<Value> stored = ((ArrayValue) state.value().orElseThrow()).elements();
        if (shape == ArrayShape.SET) {
          assertThat(stored).as("from %s", old).containsExactlyInAnyOrderElementsOf(next);
        } else {
          assertThat(stored).as("from %s", old).isEqualTo(next);
        }
        old = next;
      }
    });
  }

  private static Value randomValue(Random random, int depth) {
    int kind = depth == 3 ? 2 : random.nextInt(depth == 0 ? 2 : 4);
    if (kind < 2) {
      return kind == 0 ? Value.of(random.nextInt(3)) : Value.of("s" + random.nextInt(3));
    }
    Map<String, Value> parts = new HashMap<>();
    for (int i = random.nextInt(8); i > 0; i--) {
      parts.put(
          random.nextInt(5) == 0 ? "id" : "m" + random.nextInt(6), randomValue(random, depth - 1));
    }
    return kind == 2 ? Value.array(List.copyOf(parts.values())) : Value.object(parts);
  }

  @Test
  void anIncrementThatOvertakesItsPredecessor_countsOnce() {
    Document start = document("{n:0}");
    Mutation<Document> first = edit(start, A, 2, "INCREMENT /n 1");
    Mutation<Document> second = edit(first.state(), A, 3, "INCREMENT /n 1");
    Mutation<Document> third = edit(second.state(), A, 4, "INCREMENT /n 1");
    assertThat(start.join(first.delta()).join(third.delta()).value()).contains(Json.of("{n:3}"));
  }

  @Test
  void anEditOfADroppedDocument_staysHidden_untilItIsCollected() {
    long writtenMs = 1_000;
    Document stale = edit(document("{a:0,b:0}"), A, writtenMs << Cell.LOGICAL_BITS, "SET /a {x:1}")
        .delta();
    assertThat(stale.isLive()).isFalse();
    Document again = edit(Document.empty(), B, 5, "SET . {c:1}").state();
    Document both = again.join(stale);
    assertThat(both.value()).isEqualTo(again.value());

    assertThat(both.hasAbandonedCells(writtenMs + Deadlines.RETENTION_MS)).isFalse();
    Document collected =
        both.withoutAbandonedCells(writtenMs + Deadlines.RETENTION_MS + 1).state();
    assertThat(collected.liveDots()).isEqualTo(again.liveDots());
    assertThat(collected.join(stale)).isEqualTo(collected);
  }

  @Test
  void theWritersOfADocument_areSetAsideTogetherOrNotAtAll() {
    Document edited = edit(document("{a:0,b:0}"), A, 2, "SET /a 1").state();
    assertThat(WriterParts.separable(edited, Set.of(C))).containsOnly(A, C);
    assertThat(WriterParts.separable(edited, Set.of(A))).isEmpty();
  }

  @Test
  void settingAsideAWriter_leavesTheOldRecordWhole_onANodeThatIsBehind() {
    Document behind = edit(document("{id:1,age:1}"), A, 2, "SET /age 2").state();
    Document replaced = edit(behind, A, 3, "SET . {id:2,age:9}").state();
    Document other = edit(Document.empty(), B, 4, "SET . {id:3,age:7}").state();
    Document both = replaced.join(other);
    Document deletion = (Document) WriterParts.deletionOf(both, Set.of(A));

    assertThat(both.join(deletion).liveDots()).isEqualTo(other.liveDots());
    assertThat(behind.join(deletion).value()).isEqualTo(behind.value());
  }

  @Test
  void aForwardedCreation_isWhole_ifAnEditHasOvertakenIt() {
    Document created = document("{id:1,age:1}");
    Document gateway = edit(created, A, 2, "SET /age 2").delta();
    assertThat(((Document) Removals.apply(gateway, created)).value())
        .contains(Json.of("{id:1,age:2}"));
  }

  @Test
  void aForwardedRepair_hasTheReplacementOfWhatItRemoves() {
    Document behind = document("{id:1,age:1}");
    Mutation<Document> latest = edit(edit(behind, A, 2, "SET /age 2").state(), A, 3, "SET /age 3");
    Document gateway = behind.join(latest.delta());
    Crdt<?> repair =
        DifferenceChunks.of(latest.state(), gateway.summary(1), 1).writes().next();
    assertThat(((Document) Crdt.join(behind, Removals.apply(gateway, repair))).value())
        .contains(Json.of("{id:1,age:3}"));
    assertThat(DifferenceChunks.of(behind, gateway.summary(1), 1).writes()).isExhausted();
  }

  private static Value wide(int members) {
    Map<String, Value> all = new HashMap<>();
    for (int i = 0; i < members; i++) {
      all.put("f" + (10_000 + i), Value.of(i));
    }
    return Value.object(all);
  }

  @Test
  void theDeltaOfOneField_doesNotDependOnTheOthers() {
    assertThat(edit(document(wide(1_000)), A, 2, "SET /f10005 7").delta().weight())
        .isEqualTo(edit(document(wide(10)), A, 2, "SET /f10005 7").delta().weight());
  }

  @Test
  void editsOfTwoReplicas_doNotGrowADocument() {
    Random random = new Random(1);
    Document[] states = {
      document("{n:0,o:{x:0},l:[a,b,c,d]}"), document("{n:0,o:{x:0},l:[a,b,c,d]}")
    };
    List<DocumentPatch> patches = List.of(
        patch("INCREMENT /n 1"),
        patch("SET /o {x:1}"),
        patch("SET /o/x 2"),
        patch("SET /gone 1; UNSET /gone"),
        patch("APPEND /l e; REMOVE /l/0"));
    long early = 0;
    for (int step = 1; step <= 10_000; step++) {
      DocumentPatch patch = patches.get(random.nextInt(patches.size()));
      // Both remove the same element, so only one may append.
      states[0] = states[0].edit(A, step, patch, Document.MAX_WEIGHT).state();
      states[1] = states[1]
          .edit(B, step, patches.get(random.nextInt(4)), Document.MAX_WEIGHT)
          .state();
      states[0] = states[1] = states[0].join(states[1]);
      if (step <= 500) {
        early = Math.max(early, states[0].weight());
      }
      assertThat(states[0].weight()).isLessThanOrEqualTo(early * 3 / 2);
    }
  }

  @Test
  void sizeDepthAndWork_areLimited() {
    Value half = Value.of("x".repeat((int) Document.MAX_WEIGHT / 2));
    Document large = document(Value.object(Map.of("a", half)));
    assertThat(refusal(large, patch("COPY /b /a"))).isEqualTo(Reason.LIMIT);
    assertThat(refusal(large, patch(String.join(";", Collections.nCopies(50, "COPY /a /a")))))
        .isEqualTo(Reason.LIMIT);
    assertThat(refusal(large, patch("SET /" + "n".repeat(5_000) + " 1"))).isEqualTo(Reason.LIMIT);
    String deepest = "[".repeat(Document.MAX_DEPTH) + "]".repeat(Document.MAX_DEPTH);
    assertThat(document(deepest).value()).contains(Json.of(deepest));
    assertThat(refusal(large, patch("SET /b " + deepest))).isEqualTo(Reason.LIMIT);

    Document merged = large.join(Document.empty()
        .set(B, 1, JsonPointer.ROOT, Value.object(Map.of("b", half, "c", Value.of(1))))
        .state());
    assertThat(refusal(merged, patch("SET /d 1"))).isEqualTo(Reason.LIMIT);
    assertThat(edit(merged, A, 2, "UNSET /c").state().get(JsonPointer.parse("/c")))
        .isEmpty();
  }

  @Test
  void aDamagedCell_isRefusedOrHarmless() {
    Document state =
        edit(document("{é:[1,{b:2}],n:1}"), A, 2, "ADD /é/1 x; INCREMENT /n 1").state();
    Cases.forAll(getClass(), "aDamagedCell_isRefusedOrHarmless", random -> {
      Map<Dot, DocumentCell> cells = new HashMap<>(state.liveDots());
      Dot dot = List.copyOf(state.liveDots().keySet()).get(random.nextInt(cells.size()));
      DocumentCell cell = Objects.requireNonNull(cells.get(dot));
      byte[] path =
          Arrays.copyOf(cell.path().bytes(), cell.path().length() + random.nextInt(5) / 4);
      path[random.nextInt(path.length)] = (byte) (random.nextInt(8) - 2);
      cells.put(
          dot,
          new DocumentCell(
              ByteValue.owning(path),
              cell.value(),
              1,
              random.nextBoolean() ? cell.flags() : random.nextInt(8),
              cell.parents()));
      Document decoded;
      try {
        decoded = Document.of(cells, state.context(), state.writerGroups());
      } catch (IllegalArgumentException refused) {
        assertThat(refused).hasMessageMatching(".*(document|parents).*");
        return;
      }
      assertThat(decoded.value()).isPresent();
      assertThat(decoded.delete().state().entryCount()).isZero();
    });
  }

  @Test
  void aMalformedPatch_isRefusedWithTheIndexOfItsOperation() {
    for (String operation :
        List.of("1", "{op:nop,path:''}", "{op:add,path:''}", "{op:move,path:'',from:1}")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> DocumentPatch.parse(Json.of("[{op:remove,path:/a}," + operation + "]")))
          .withMessageStartingWith("operation 1 of the patch: ");
    }
  }
}

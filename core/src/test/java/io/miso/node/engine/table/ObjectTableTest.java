package io.miso.node.engine.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.ObjectKey;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ObjectTableTest {
  @Test
  void randomChanges_agreeWithAMap_andARemovedObjectCannotRemoveItsSuccessor() {
    ObjectTable table = new ObjectTable();
    Map<String, ObjectReplicas> model = new HashMap<>();
    Random random = new Random(1);
    for (int step = 0; step < 500; step++) {
      String id = "o" + random.nextInt(4);
      ObjectReplicas known = model.remove(id);
      ObjectReplicas other = new FilledTable().object(new ObjectKey("f", id));
      assertThat(table.remove(other)).isFalse();
      assertThat(table.get(id)).as("step %d", step).isSameAs(known);
      if (known == null) {
        table.add(other);
        model.put(id, other);
      } else {
        assertThat(table.remove(known)).isTrue();
      }
      assertThat(table).containsExactlyInAnyOrderElementsOf(model.values());
    }
  }
}

package io.miso.node.recovery.aside;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SetAsideTest {
  @TempDir
  private Path directory;

  private static CrdtKey key(int number) {
    return new CrdtKey(ObjectKey.defaultOf("shop"), "k" + number, CrdtType.GCOUNTER);
  }

  @Test
  void valuesOfOneMillisecond_areAllCounted_alsoAfterARestart() throws IOException {
    Files.writeString(directory.resolve("miso-export-of-a-user.jsonl"), "{}\n");
    for (int start = 1; start <= 2; start++) {
      SetAside aside = new SetAside(directory, () -> 5);
      aside.load();
      aside.add(TestNodes.id(1), Map.of(key(1), SampleValues.of(CrdtType.GCOUNTER, 5)));
      aside.add(TestNodes.id(1), Map.of(key(2), SampleValues.of(CrdtType.GCOUNTER, 5)));

      assertThat(aside.status().getValues()).isEqualTo(2L * start);
    }
  }

  @Test
  void keptValues_countOnce_upToALimit() {
    SetAside aside = new SetAside(directory, () -> 5);
    for (int i = 0; i < 2_000; i++) {
      aside.noteKept(key(i / 2));
    }
    assertThat(aside.status().getKeptMore()).isFalse();

    aside.noteKept(key(-1));

    assertThat(aside.status().getKept()).isEqualTo(1_000);
    assertThat(aside.status().getKeptMore()).isTrue();
    assertThat(aside.status().getKeptExamplesList()).hasSize(5).contains(key(0).toString());
  }
}

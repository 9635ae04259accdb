package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.Batch;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** AllReduce on a platform that repeats invocations. The function has no primary. */
final class AllReduceSimTest {
  private static final int NODES = 3;
  private static final int CHUNKS = 150;

  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(NODES);

  @Test
  void everyChunkSentTwiceToItsNode_countsOnce_alsoDuringAPartition() {
    Random random = new Random(1);
    long[] sums = random.longs(CHUNKS, 1, 1_000_000).toArray();
    List<StatefulObject> objects = IntStream.range(0, NODES)
        .mapToObj(node -> nodes.miso(node, "all-reduce").statefulObject())
        .toList();
    List<Integer> invocations =
        new ArrayList<>(IntStream.range(0, 2 * CHUNKS).mapToObj(i -> i / 2).toList());
    Collections.shuffle(invocations, random);

    List<CompletionStage<Boolean>> results = new ArrayList<>();
    for (int chunk : invocations) {
      Batch batch = objects.get(chunk % NODES).batch().once("chunk-" + chunk, Duration.ofHours(1));
      var unused = batch.getPNCounter("total").addAsync(sums[chunk]);
      results.add(batch.tryApplyAsync());
      if (results.size() == CHUNKS) {
        nodes.isolate(0);
      }
      if (results.size() % 20 == 0) {
        nodes.advance(Duration.ofMillis(100));
      }
    }
    assertThat(results.stream().filter(each -> nodes.cluster().await(each))).hasSize(CHUNKS);
    nodes.heal();
    nodes.advance(Duration.ofSeconds(30));

    assertThat(objects)
        .map(object -> object.getPNCounter("total").getValue())
        .containsOnly(LongStream.of(sums).sum());
  }
}

package io.miso.bench.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class JvmMemoryTest {
  private static final long HELD = 200_000_000;

  /** Holds an array until its input ends. */
  public static final class Holder {
    private static final double[] NUMBERS = new double[(int) HELD / Double.BYTES];

    private Holder() {}

    public static void main(String[] args) throws IOException {
      Arrays.fill(NUMBERS, 1);
      System.out.println("holding");
      System.exit(System.in.read());
    }
  }

  @Test
  void array_isOnTheHeapUnderItsClass_andNotInTheRest() throws Exception {
    List<String> command =
        MeasuredProcess.java(List.of("-XX:+UseSerialGC", "-Xmx400m"), Holder.class);
    try (MeasuredProcess holder =
        MeasuredProcess.start("holder", new ProcessBuilder(command), Pattern.compile("holding"))) {
      JvmMemory memory = new JvmMemory(holder.pid());

      JvmMemory.Resident resident = memory.resident();

      assertThat(resident.heap()).isBetween(HELD, 2 * HELD);
      assertThat(resident.rest()).isBetween(1_000_000L, HELD);
      assertThat(memory.heapByClass().get("[D")).isBetween(HELD, HELD + 10_000);
    }
  }
}

package io.miso.app.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.LineReading.Malformed;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failure names its seed; one more in the list replays it. */
final class ExportReaderPropertyTest {
  private static final int CRDTS = 100;
  private static final int DAMAGED = 200;
  private static final long LONGEST = 1 << 20;

  private static List<ExportedCrdt> crdts(long seed) {
    RandomContent random = new RandomContent(seed);
    List<ExportedCrdt> crdts = new ArrayList<>();
    for (int i = 0; i < CRDTS; i++) {
      crdts.add(random.crdt(i + 2));
    }
    return crdts;
  }

  private static byte[] written(List<ExportedCrdt> crdts) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ExportWriter writer = new ExportWriter(out)) {
      for (ExportedCrdt crdt : crdts) {
        writer.write(crdt);
      }
      writer.finish();
    }
    return out.toByteArray();
  }

  private static List<ExportedCrdt> read(byte[] file) throws IOException {
    List<ExportedCrdt> crdts = new ArrayList<>();
    try (ExportReader reader = new ExportReader(new ByteArrayInputStream(file), LONGEST)) {
      ExportedCrdt crdt = (ExportedCrdt) reader.next();
      while (crdt != null) {
        crdts.add(crdt);
        crdt = (ExportedCrdt) reader.next();
      }
    }
    return crdts;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void whatIsWritten_isReadAsTheSame_aLineEach(long seed) throws IOException {
    List<ExportedCrdt> crdts = crdts(seed);
    byte[] file = written(crdts);
    assertThat(read(file)).isEqualTo(crdts);
    assertThat(new String(file, StandardCharsets.UTF_8).split("\\R", -1)).hasSize(CRDTS + 3);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void savedByAnEditor_isReadAsTheSame(long seed) throws IOException {
    List<ExportedCrdt> crdts = crdts(seed);
    String text = new String(written(crdts), StandardCharsets.UTF_8);
    assertThat(read(("\ufeff" + text).getBytes(StandardCharsets.UTF_8))).isEqualTo(crdts);
    assertThat(read(("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE))).isEqualTo(crdts);
    assertThat(read(text.getBytes(StandardCharsets.UTF_16BE))).isEqualTo(crdts);
    assertThat(read(text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(crdts);
    assertThat(read(text.stripTrailing().getBytes(StandardCharsets.UTF_8))).isEqualTo(crdts);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void fileCutOffAtAnyByte_isRecognisedAsTruncated(long seed) throws IOException {
    byte[] file = written(crdts(seed).subList(0, 4));

    for (int length = 1; length < file.length - 1; length++) {
      byte[] part = Arrays.copyOf(file, length);
      assertThatThrownBy(() -> read(part), "seed %s, length %s", seed, length)
          .isInstanceOf(Malformed.class)
          .hasMessageContaining("is truncated");
    }
  }

  @Test
  void concatenatedExports_areRead_unlessOneIsTruncated() throws IOException {
    String whole = new String(written(crdts(1)), StandardCharsets.UTF_8);
    String withoutEnd = whole.substring(0, whole.lastIndexOf("{\"format\""));

    assertThat(read((whole + whole).getBytes(StandardCharsets.UTF_8))).hasSize(2 * CRDTS);
    assertThatThrownBy(() -> read((withoutEnd + whole).getBytes(StandardCharsets.UTF_8)))
        .hasMessageStartingWith("line " + (CRDTS + 2) + ": the export is truncated");
  }

  /** Bytes are lost, doubled and replaced anywhere: whatever it is then, it is read or refused with a line, and ends. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void damaged_isReadOrRefusedWithTheLine(long seed) throws IOException {
    byte[] file = written(crdts(seed));
    Random random = new Random(seed);
    for (int i = 0; i < DAMAGED; i++) {
      byte[] damaged = file.clone();
      int at = random.nextInt(damaged.length - 8);
      switch (random.nextInt(3)) {
        case 0 -> damaged[at] = (byte) random.nextInt(256);
        case 1 -> System.arraycopy(file, at + 8, damaged, at, file.length - at - 8);
        default -> System.arraycopy(file, at, damaged, at + 1, file.length - at - 1);
      }
      try {
        read(damaged);
      } catch (Malformed refused) {
        assertThat(refused)
            .as("seed %s, damage %s", seed, i)
            .hasMessageMatching("(?s)line \\d+: .+");
      }
    }
  }
}

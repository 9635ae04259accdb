package io.miso.app.export;

import io.miso.app.export.Content.ExportedCrdt;
import io.miso.crdt.HyperLogLog;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import io.miso.sdk.binding.CrdtKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** CRDTs of all types with what is likely to be misread, from one seed. */
final class RandomContent {
  private static final List<String> TEXTS = List.of(
      "",
      "a",
      "NaN",
      "-Infinity",
      "true",
      "null",
      "1.0",
      "base64",
      "number",
      "object",
      "=1+1",
      "<b>&amp;</b>",
      "\"quoted\\\"",
      "line\nbreak\r\u2028\u0085",
      "\u202eright to left \u05d0",
      "\ud83d\ude00",
      "\u0000\u001b[2J\ufeff");
  private static final double[] REALS = {
    Double.NaN,
    Double.POSITIVE_INFINITY,
    Double.NEGATIVE_INFINITY,
    Double.MIN_VALUE,
    Double.MAX_VALUE,
    0.1,
    1e19,
    0x1p63,
    -0x1p64
  };
  private static final long[] WHOLES = {0, 1, -1, Long.MAX_VALUE, Long.MIN_VALUE, (1L << 53) + 1};
  private static final int DEEPEST = 3;
  private static final List<CrdtKind> KINDS = List.of(CrdtKind.values());

  private final Random random;

  RandomContent(long seed) {
    this.random = new Random(seed);
  }

  ExportedCrdt crdt(long line) {
    CrdtKind kind = KINDS.get(random.nextInt(KINDS.size()));
    Content content = content(kind, 0);
    Map<Content.Field, Instant> fields = new HashMap<>();
    if (content instanceof Content.Entries entries) {
      entries.all().keySet().forEach(field -> time().ifPresent(time -> fields.put(field, time)));
    }
    Expiry expiry =
        new Expiry(kind == CrdtKind.BOUNDED_COUNTER ? Optional.empty() : time(), fields, true);
    return new ExportedCrdt(line, "f" + text(), "o" + text(), line + text(), kind, content, expiry);
  }

  private Optional<Instant> time() {
    return random.nextBoolean()
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(random.nextLong() >>> (1 + random.nextInt(30))));
  }

  private Content content(CrdtKind kind, int depth) {
    return switch (kind) {
      case GCOUNTER, BOUNDED_COUNTER -> new Content.Count(random.nextLong() >>> 1);
      case PNCOUNTER -> new Content.Count(whole());
      case EW_FLAG, DW_FLAG -> new Content.Flag(random.nextBoolean());
      case GSET, OR_SET, RW_SET, MV_REGISTER -> {
        Set<Element> elements = new LinkedHashSet<>();
        for (int i = random.nextInt(5); i > 0; i--) {
          elements.add(element());
        }
        yield new Content.Elements(elements);
      }
      case LWW_REGISTER, MAX_REGISTER, MIN_REGISTER, DOCUMENT ->
        new Content.One(random.nextInt(4) == 0 ? Optional.empty() : Optional.of(element()));
      case OR_MAP -> entries(depth);
      case SORTED_SET -> {
        double score = real();
        yield new Content.Scores(
            Map.of(Element.of(text()), Double.isNaN(score) ? 0 : score, Element.of(bytes()), 2.0));
      }
      case LIST -> new Content.Sequence(List.of(element(), element()));
      case APPEND_LOG ->
        new Content.Log(IntStream.range(0, random.nextInt(4))
            .mapToObj(i -> new LogEntry<>("7-" + i, element()))
            .toList());
      case HYPER_LOG_LOG -> {
        byte[] registers = new byte[HyperLogLog.REGISTERS];
        registers[random.nextInt(registers.length)] = HyperLogLog.MAX_VALUE;
        yield new Content.Sketch(Element.of(registers));
      }
    };
  }

  private Content entries(int depth) {
    Map<Content.Field, Content> entries = new LinkedHashMap<>();
    for (int i = depth == DEEPEST ? 0 : random.nextInt(4); i > 0; i--) {
      CrdtKind kind = KINDS.get(random.nextInt(KINDS.size()));
      if (!kind.has(CrdtKind.Trait.NOT_IN_MAPS)) {
        entries.put(new Content.Field(element(), kind), content(kind, depth + 1));
      }
    }
    return new Content.Entries(entries);
  }

  private Element element() {
    return switch (random.nextInt(6)) {
      case 0 -> Element.of(text());
      case 1 -> Element.of(random.nextBoolean() ? (Number) whole() : (Number) real());
      case 2 -> Element.of(random.nextBoolean());
      case 3 -> Element.of(bytes());
      case 4 -> Element.ofArray(items(0));
      default -> Element.ofObject(members(0));
    };
  }

  private @Nullable Object inside(int depth) {
    return switch (random.nextInt(depth == DEEPEST ? 6 : 8)) {
      case 0 -> null;
      case 1 -> text();
      case 2 -> whole();
      case 3 -> real();
      case 4 -> random.nextBoolean();
      case 5 -> bytes();
      case 6 -> items(depth + 1);
      default -> members(depth + 1);
    };
  }

  private List<@Nullable Object> items(int depth) {
    List<@Nullable Object> items = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      items.add(inside(depth));
    }
    return items;
  }

  private Map<String, @Nullable Object> members(int depth) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      members.put(text(), inside(depth));
    }
    return members;
  }

  private String text() {
    return TEXTS.get(random.nextInt(TEXTS.size()));
  }

  private long whole() {
    return random.nextBoolean() ? random.nextLong() : WHOLES[random.nextInt(WHOLES.length)];
  }

  private double real() {
    return random.nextBoolean() ? random.nextGaussian() : REALS[random.nextInt(REALS.length)];
  }

  private byte[] bytes() {
    byte[] bytes = new byte[random.nextInt(5)];
    random.nextBytes(bytes);
    return bytes;
  }
}

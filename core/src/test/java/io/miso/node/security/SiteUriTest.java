package io.miso.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SitePermit;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SiteUriTest {
  private static final int SEEDS = 2_000;
  private static final List<String> PIECES = List.of(
      "a", "b", "/", "*", "&", "=", "%", "%2A", "+", " ", ",", "#", "?", "\n", "é", "😀",
      "&write=");

  @Test
  void uri_hasTheDocumentedForm() {
    String text =
        "miso-site://miso/shop-17?parent=eu&function=orders&read=catalog/&write=caf%C3%A9/";
    SiteUri uri = new SiteUri(
        "miso",
        new SitePermit(
            "shop-17",
            "eu",
            new Grant(
                Set.of("orders"),
                new Prefixes(List.of("catalog/")),
                new Prefixes(List.of("café/")))));

    assertThat(SiteUri.parse(text)).isEqualTo(uri);
    assertThat(uri.text()).isEqualTo(text);
    assertThat(SiteUri.parse("miso-site://miso/eu?write=*").permit())
        .isEqualTo(new SitePermit("eu", "", Grant.ALL));
  }

  @Test
  void keys_haveTheirOwnParameters() {
    String text = "miso-site://miso/shop?write=db1&read-keys=catalog%3A&write-keys=shop%3A";
    Grant grant = SiteUri.parse(text.replace("%3A", ":")).permit().grant();

    assertThat(grant.readable().keyTexts()).containsExactly("catalog:", "shop:");
    assertThat(grant.writable().keyTexts()).containsExactly("shop:");
    assertThat(grant.readable().objects()).containsExactly("db1");
    assertThat(SiteUri.parse(text).text()).isEqualTo(text);
  }

  @Test
  void malformedUri_isRejected() {
    for (String end : List.of(
        "shop",
        "shop?",
        "?write=a",
        "..?write=a",
        "a/b?write=a",
        "shop?function=f",
        "shop?write",
        "shop?write=",
        "shop?write=a&",
        "shop?write=a*",
        "shop?write=a+b",
        "shop?write=a#b",
        "shop?write=a;read=b",
        "shop?write=%",
        "shop?write=%-1",
        "shop?write=%FF",
        "shop?Write=a",
        "shop?write=a&function=",
        "shop?write=a&function=*",
        "shop?write=a&functions=f",
        "shop?write=a&parent=",
        "shop?write=a&parent=shop",
        "shop?write=a&parent=x&parent=y",
        "shop?write=" + "a".repeat(Prefixes.MAX_LENGTH + 1),
        "shop?write=a&function=" + "f".repeat(SiteUri.MAX_LENGTH),
        IntStream.range(0, Prefixes.MAX_COUNT)
            .mapToObj(number -> "&read=" + number + "/")
            .collect(Collectors.joining("", "shop?write=a", "")))) {
      assertThatThrownBy(() -> SiteUri.parse("miso-site://miso/" + end), "%s", end)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void anyPermit_survivesItsUri_whichHasNoSeparatorOfKeytoolOrOpenSsl() {
    for (int seed = 0; seed < SEEDS; seed++) {
      SiteUri uri = random(new SplittableRandom(seed));
      String text = uri.text();

      assertThat(SiteUri.parse(text)).as("seed %d", seed).isEqualTo(uri);
      assertThat(URI.create(text).toASCIIString())
          .as("seed %d", seed)
          .isEqualTo(text)
          .doesNotContain(",", "#", "$");
    }
  }

  @Test
  void damagedUri_isRejected_orGrantsAllObjectsOnlyIfItSaysSo() {
    int accepted = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String valid = random(random).text();
      int from = random.nextInt(valid.length());
      int to = Math.min(valid.length(), from + random.nextInt(8));
      String text =
          valid.substring(0, from) + (seed % 2 == 0 ? "" : word(random)) + valid.substring(to);
      Grant grant;
      try {
        grant = SiteUri.parse(text).permit().grant();
      } catch (IllegalArgumentException rejected) {
        assertThat(rejected.getMessage()).as("seed %d", seed).isNotBlank();
        continue;
      }
      accepted++;
      assertThat(List.of(
              grant.readable().isAll(),
              grant.writable().isAll(),
              grant.functions().isEmpty()))
          .as("seed %d: %s", seed, text)
          .containsExactly(
              text.contains("=*"), text.contains("write=*"), !text.matches(".*[?&]function=.*"));
    }
    assertThat(accepted).isBetween(SEEDS / 20, SEEDS / 2);
  }

  private static SiteUri random(SplittableRandom random) {
    Grant grant = new Grant(
        Set.copyOf(words(random, 0)),
        random.nextInt(8) == 0 ? Prefixes.ALL : new Prefixes(words(random, 1)),
        random.nextInt(8) == 0 ? Prefixes.ALL : new Prefixes(words(random, 0)));
    return new SiteUri("my_edge", new SitePermit("shop", random.nextBoolean() ? "" : "eu", grant));
  }

  private static List<String> words(SplittableRandom random, int min) {
    return Stream.generate(() -> word(random)).limit(random.nextInt(min, 4)).toList();
  }

  private static String word(SplittableRandom random) {
    return random
        .ints(random.nextInt(1, 4), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }
}

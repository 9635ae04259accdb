package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.security.Guard;
import io.miso.node.security.SecurityFiles;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SitePermit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
final class CaSiteCommandTest {
  @TempDir
  static Path directory;

  private static SecurityFiles shop;

  @BeforeAll
  static void issue() {
    assertThat(ca("new", "").status()).isZero();
    assertThat(ca(
                "site",
                "shop --parent eu --function f --function g --read catalog/,a=b&c --write shop/")
            .status())
        .isZero();
    shop = new SecurityFiles(directory.resolve("shop"), true, InstantSource.system());
  }

  private static CommandResult ca(String command, String arguments) {
    return CommandResult.of(Stream.concat(
            Stream.of("ca", command, directory.toString()),
            Stream.of(arguments.split(" ", -1)).filter(word -> !word.isEmpty()))
        .toArray(String[]::new));
  }

  @Test
  void directory_hasThePermit_andNoSigningKey() {
    Grant grant = new Grant(
        Set.of("f", "g"),
        new Prefixes(List.of("catalog/", "a=b&c")),
        new Prefixes(List.of("shop/")));

    assertThat(shop.permit()).contains(new SitePermit("shop", "eu", grant));
    assertThat(directory.resolve("shop").toFile().list())
        .containsExactlyInAnyOrder("tls.crt", "tls.key", "ca.crt", "functions.pem");
  }

  @Test
  void site_acceptsTokensOfTheCluster_andItsOwn_butNotThoseOfAnotherSite() throws Exception {
    Guard guard = Guard.of(shop, true, "", InstantSource.system());
    Path file = directory.resolve("token");
    for (String option : List.of("", "--site shop", "--site ship")) {
      assertThat(ca("function", "f --output " + file + " " + option).status()).isZero();

      assertThat(guard.holder(Files.readString(file)).mayWrite("f"))
          .as(option)
          .isEqualTo(!option.endsWith("ship"));
      Files.delete(file);
    }
  }

  @Test
  void invalidArguments_createNothing() {
    Map.of(
            "bad", "at least one --read or --write",
            "bad --write=", "invalid prefix ''",
            "bad --write a/*", "invalid prefix 'a/*'",
            "bad --write a --function ,", "omit it for all functions",
            "bad --write a --parent bad", "another site",
            "bad --write a --parent ..", "invalid site name '..'",
            "bad/ --write a", "invalid site name 'bad/'")
        .forEach((arguments, message) -> {
          CommandResult result = ca("site", arguments);
          assertThat(result.status()).as(arguments).isEqualTo(2);
          assertThat(result.output()).contains(message);
        });
    assertThat(directory.resolve("bad")).doesNotExist();
  }
}

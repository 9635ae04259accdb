package io.miso.app.redisclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.surroundings.Address;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RedisUrlTest {

  @Test
  void url_hasLoginAddressAndDatabase() {
    RedisUrl url = RedisUrl.parse("--from", "rediss://ada:p@s/s:+%25@[::1]:7000/3");

    assertThat(url)
        .isEqualTo(
            new RedisUrl(true, "ada", "p@s/s:+%", Address.parse("[::1]:7000"), OptionalInt.of(3)));
    assertThat(url).hasToString("[::1]:7000");
  }

  @Test
  void loginWithoutAColon_isAPassword_andWinsOverTheVariable() {
    assertThat(RedisUrl.parse("--from", "redis://secret@cache/").withDefaults("", "other"))
        .isEqualTo(
            new RedisUrl(false, "", "secret", new Address("cache", 6379), OptionalInt.empty()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://:secret@cache",
        "redis://:secret@",
        "redis://ada:secret",
        "redis://:secret%@cache",
        "redis://:secret@cache/x",
        "redis://cache?password=secret"
      })
  void malformedUrl_isRefusedWithoutBeingQuoted(String text) {
    assertThatThrownBy(() -> RedisUrl.parse("--from", text))
        .isInstanceOf(Misuse.class)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }
}

package io.miso.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The standard names work with implementations that were written for the names of release 0.2. */
final class AliasesTest {
  private static final Duration TTL = Duration.ofMinutes(1);

  private final MisoException error = new MisoException.WrongType("not a string");
  private final List<Object> received = new ArrayList<>();

  @Test
  void withTtl_callsAnImplementationOfLasting() {
    StatefulObject object = implementingOnlyLasting(StatefulObject.class);
    ORMap<?> map = implementingOnlyLasting(ORMap.class);

    assertThat(object.withTtl(TTL) == object).isTrue();
    assertThat(map.withTtl(TTL.plus(TTL)) == map).isTrue();
    assertThat(received).containsExactly(TTL, TTL.plus(TTL));
  }

  /** The SDK calls {@code untold}, so that it reaches a watcher that overrides either name. */
  @Test
  void untold_reachesAnImplementationOfUnreadable() {
    Watcher<String> watcher = new Watcher<>() {
      @Override
      public void changed(String value) {
        received.add(value);
      }

      @Override
      public void unreadable(MisoException why) {
        received.add(why);
      }
    };

    watcher.untold(error);

    assertThat(received).containsExactly(error);
  }

  @Test
  void watcherThatOverridesNeitherName_throws() {
    Watcher<String> watcher = received::add;

    assertThatThrownBy(() -> watcher.untold(error)).isSameAs(error);
  }

  private <T> T implementingOnlyLasting(Class<T> type) {
    InvocationHandler handler = (self, method, arguments) -> {
      if (!method.getName().equals("lasting")) {
        return InvocationHandler.invokeDefault(self, method, arguments);
      }
      received.add(arguments[0]);
      return self;
    };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}

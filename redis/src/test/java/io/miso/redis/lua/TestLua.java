package io.miso.redis.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.lua.compiler.Compiler;
import io.miso.redis.lua.library.Libraries;
import io.miso.redis.lua.library.Rand48;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** A Lua state with all libraries, whose clock advances by a millisecond whenever it is read. */
public final class TestLua {

  private static final long MEMORY_BYTES = 2 << 20;
  private static final String ARROW = " ==> ";

  private final AtomicLong millis = new AtomicLong();
  private final Vm vm = new Vm(() -> millis.incrementAndGet() * 1_000_000, MEMORY_BYTES);

  public TestLua() {
    Rand48 random = new Rand48(0);
    Libraries.install(vm, () -> random);
  }

  public Vm vm() {
    return vm;
  }

  /** Returns the results of a chunk separated by commas, or the text of its error after an exclamation mark. */
  public String run(String source, Object... args) {
    return runWithin(Duration.ofMinutes(5), source, args);
  }

  String runWithin(Duration limit, String source, Object... args) {
    vm.meter().start(limit);
    try {
      Closure chunk = new Closure(Compiler.compile(source, "t", vm.meter()), vm.globals());
      Vm.Outcome outcome = vm.protectedCall(chunk, args, error -> error);
      return (outcome.succeeded() ? "" : "!")
          + Arrays.stream(outcome.values()).map(Lua::describe).collect(Collectors.joining(","));
    } catch (LuaError syntaxError) {
      return "!" + syntaxError.text();
    } finally {
      vm.reset();
    }
  }

  /** Checks lines of the form {@code source ==> result}. */
  public static void check(String cases) {
    TestLua lua = new TestLua();
    cases.lines().forEach(line -> {
      String source = line.substring(0, line.indexOf(ARROW));
      assertThat(lua.run(source))
          .as(source)
          .isEqualTo(line.substring(source.length() + ARROW.length()));
    });
  }
}

package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.List;
import org.junit.jupiter.api.Test;

final class InliningLimitsTest {
  @Test
  void theJvm_acceptsTheDirective() throws Exception {
    assertThat(InliningLimits.addDirective()).contains("1 compiler directives added");
  }

  /** The JVM would silently ignore a method that was renamed. */
  @Test
  void everyOwnMethod_exists() throws Exception {
    List<InliningLimits.Limit> own = InliningLimits.limits().stream()
        .filter(limit -> limit.type().matches("io\\.miso\\.(crdt|node)\\..*"))
        .toList();

    assertThat(own).isNotEmpty();
    for (InliningLimits.Limit limit : own) {
      assertThat(Class.forName(limit.type()).getDeclaredMethods())
          .as(limit.type())
          .extracting(Method::getName)
          .contains(limit.method());
    }
  }
}

package io.miso.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.TypeViews;
import io.miso.sdk.binding.CrdtKind;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK cannot refer to the node's types at compile time, so this test compares the two lists. */
final class CrdtKindTest {
  @Test
  void everyListedTypeOfTheNode_hasAKindWithTheSameProperties() {
    List<CrdtType> listed =
        Arrays.stream(CrdtType.values()).map(TypeViews::listed).distinct().toList();
    assertThat(Arrays.stream(CrdtKind.values()).map(CrdtKind::name))
        .containsExactlyElementsOf(listed.stream().map(CrdtType::name).toList());
    for (CrdtType type : listed) {
      CrdtKind kind = CrdtKind.valueOf(type.name());

      assertThat(kind.label()).isEqualTo(type.label());
      assertThat(io.miso.grpc.session.v1.CrdtType.valueOf(kind.name()).getNumber())
          .isEqualTo(type.number() + 1);
      assertThat(kind.has(CrdtKind.Trait.NOT_IN_MAPS)).isEqualTo(!type.isMapValue());
      assertThat(kind.has(CrdtKind.Trait.NO_EXPIRY))
          .isEqualTo(!DataTypes.of(type).canExpire());
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyKind_hasGettersThatSelectIt(CrdtKind kind) {
    assertThat(selectedBy(CrdtKind.ObjectProxies.class, kind)).containsOnly(kind);
    assertThat(selectedBy(CrdtKind.Value.class, kind)).containsOnly(kind);
    if (!kind.has(CrdtKind.Trait.NOT_IN_MAPS)) {
      assertThat(selectedBy(CrdtKind.Proxies.class, kind)).containsOnly(kind);
      assertThat(selectedBy(CrdtKind.Fields.class, kind)).containsOnly(kind);
    }
  }

  /** Calls the getters that are named after a type, and returns the kinds that they ask for. */
  private static List<Object> selectedBy(Class<?> getters, CrdtKind kind) {
    List<Object> selected = new ArrayList<>();
    InvocationHandler handler = (proxy, method, arguments) -> {
      if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, arguments);
      }
      Arrays.stream(arguments).filter(CrdtKind.class::isInstance).forEach(selected::add);
      throw new UnsupportedOperationException();
    };
    Object instance =
        Proxy.newProxyInstance(getters.getClassLoader(), new Class<?>[] {getters}, handler);
    for (Method method : getters.getMethods()) {
      if (method.getName().equals("get" + kind.label())) {
        assertThatThrownBy(() -> method.invoke(instance, new Object[method.getParameterCount()]))
            .hasCauseInstanceOf(UnsupportedOperationException.class);
      }
    }
    return selected;
  }
}

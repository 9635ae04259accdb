package io.miso.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.types.DataTypes;
import io.miso.sdk.binding.CrdtKind;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK cannot refer to the node's types at compile time, so this test compares the two lists. */
final class CrdtKindTest {
  @Test
  void everyListedTypeOfTheNode_hasAKindWithTheSameProperties() {
    // Redis strings and hashes have only views.
    Set<CrdtType> viewed = Set.of(CrdtType.COUNTING_REGISTER, CrdtType.COUNTING_MAP);
    List<CrdtType> listed =
        Arrays.stream(CrdtType.values()).filter(type -> !viewed.contains(type)).toList();
    assertThat(Arrays.stream(CrdtKind.values()).map(CrdtKind::label))
        .containsExactlyElementsOf(listed.stream().map(CrdtType::label).toList());
    Iterator<CrdtType> types = listed.iterator();
    for (CrdtKind kind : CrdtKind.values()) {
      CrdtType type = types.next();

      assertThat(kind.has(CrdtKind.Trait.REVISION_1)).isEqualTo(type.isCellBased());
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
        Object[] arguments = Arrays.stream(method.getParameterTypes())
            .map(type -> type == int.class ? 0 : null)
            .toArray();
        assertThatThrownBy(() -> method.invoke(instance, arguments))
            .hasCauseInstanceOf(UnsupportedOperationException.class);
      }
    }
    return selected;
  }
}

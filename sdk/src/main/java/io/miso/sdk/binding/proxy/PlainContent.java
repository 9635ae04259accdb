package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Converts the content of a map to the classes that every JSON library knows. */
final class PlainContent {

  private PlainContent() {}

  /** A key with CRDTs of several types gets a map from the names of the types to the values. */
  static <K> Map<K, Object> of(Iterable<OpResult.Entry> entries, Function<Element, K> keys) {
    Map<K, Map<String, Object>> byType = new LinkedHashMap<>();
    for (OpResult.Entry entry : entries) {
      CrdtKind kind = entry.field().kind();
      byType
          .computeIfAbsent(keys.apply(entry.field().key()), key -> new TreeMap<>())
          .put(kind.name(), value(kind, entry.value().told()));
    }
    Map<K, Object> content = new LinkedHashMap<>();
    byType.forEach((key, values) ->
        content.put(key, values.size() == 1 ? values.values().iterator().next() : values));
    return Collections.unmodifiableMap(content);
  }

  private static Object value(CrdtKind kind, OpResult value) {
    return switch (kind.family()) {
      case COUNTER -> value.count();
      case FLAG -> value.flag();
      case REGISTER -> withByteArrays(PlainValues.of(value.values().get(0)));
      case SET, MULTI_VALUE_REGISTER ->
        withByteArrays(value.values().stream().map(PlainValues::of).toList());
      case MAP -> of(value.entries(), PlainValues::of);
      case SORTED_SET, LIST, LOG, HYPER_LOG_LOG, DOCUMENT ->
        throw new IllegalStateException("a map cannot contain a " + kind.label());
    };
  }

  private static Object withByteArrays(Object plain) {
    if (plain instanceof List<?> items) {
      List<@Nullable Object> copy = new ArrayList<>();
      items.forEach(item -> copy.add(item == null ? null : withByteArrays(item)));
      return copy;
    }
    if (plain instanceof Map<?, ?> members) {
      Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
      members.forEach(
          (name, member) -> copy.put(name, member == null ? null : withByteArrays(member)));
      return copy;
    }
    return plain instanceof Element.Bytes bytes ? bytes.toArray() : plain;
  }
}

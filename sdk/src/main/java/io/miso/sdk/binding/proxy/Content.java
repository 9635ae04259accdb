package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The whole value of a CRDT or map field in its stored forms, as a {@link Preview} returns it. */
record Content(CrdtKind kind, OpResult whole) {

  boolean isUnordered() {
    return kind.family() == Family.SET || kind.family() == Family.MULTI_VALUE_REGISTER;
  }

  /** Also returns the members of a sorted set, and the one value of a counter or flag. */
  List<Element> elements() {
    if (whole instanceof OpResult.Count count) {
      return List.of(Element.of(count.count()));
    } else if (whole instanceof OpResult.Flag flag) {
      return List.of(Element.of(flag.flag()));
    } else if (whole instanceof OpResult.Items page) {
      return page.items().stream().map(OpResult.Item::element).toList();
    }
    return whole instanceof OpResult.Values all ? all.values() : List.of();
  }

  /** Returns the fields that have a string as their key. */
  Map<String, Content> fields() {
    Map<String, Content> named = new HashMap<>();
    if (whole instanceof OpResult.Entries map) {
      for (OpResult.Entry entry : map.entries()) {
        if (entry.field().key() instanceof Element.Text name) {
          named.put(name.value(), new Content(entry.field().kind(), entry.value()));
        }
      }
    }
    return named;
  }

  /** Returns the value as a condition has it, or nothing for an absent register. */
  Optional<Element> value() {
    return switch (kind.family()) {
      case MAP -> {
        Map<String, Object> members = new HashMap<>();
        fields()
            .forEach((name, field) ->
                field.value().ifPresent(value -> members.put(name, PlainValues.of(value))));
        yield Optional.of(Element.ofObject(members));
      }
      case SET, MULTI_VALUE_REGISTER, LIST, LOG -> Optional.of(arrayOf(elements()));
      default -> elements().stream().findFirst();
    };
  }

  static Element arrayOf(List<Element> elements) {
    return Element.ofArray(elements.stream().map(PlainValues::of).toList());
  }
}

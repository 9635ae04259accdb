package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtKind.Family;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The content of a CRDT or map field in its stored forms, on which a {@link Prediction} repeats the writes of a batch. */
final class Content {
  private final CrdtKind kind;

  /** Also the members of a sorted set, and the one value of a counter or flag. */
  private final List<Element> elements = new ArrayList<>();

  private final Map<Op.Field, Content> fields = new HashMap<>();

  Content(CrdtKind kind) {
    this.kind = kind;
  }

  boolean isUnordered() {
    return kind.family() == Family.SET || kind.family() == Family.MULTI_VALUE_REGISTER;
  }

  List<Element> elements() {
    return elements;
  }

  /** Returns the fields that have content and a string as their key. */
  Map<String, Content> fields() {
    Map<String, Content> named = new HashMap<>();
    fields.forEach((field, content) -> {
      if (field.key() instanceof Element.Text name
          && (!content.elements.isEmpty() || !content.fields().isEmpty())) {
        named.put(name.value(), content);
      }
    });
    return named;
  }

  /** Returns the whole value as a condition has it, or nothing for an absent register. */
  Optional<Element> value() {
    return switch (kind.family()) {
      case MAP -> {
        Map<String, Object> members = new HashMap<>();
        fields()
            .forEach(
                (name, field) -> members.put(name, PlainValues.of(field.value().orElseThrow())));
        yield Optional.of(Element.ofObject(members));
      }
      case SET, MULTI_VALUE_REGISTER, LIST, LOG -> Optional.of(arrayOf(elements));
      default -> elements.stream().findFirst();
    };
  }

  static Element arrayOf(List<Element> elements) {
    return Element.ofArray(elements.stream().map(PlainValues::of).toList());
  }

  /** Returns a nested field, which it creates if necessary. */
  Content at(List<Op.Field> path) {
    Content content = this;
    for (Op.Field field : path) {
      content = content.fields.computeIfAbsent(field, absent -> new Content(absent.kind()));
    }
    return content;
  }

  void load(OpResult whole) {
    if (whole instanceof OpResult.Count count) {
      assign(Element.of(count.count()));
    } else if (whole instanceof OpResult.Flag flag) {
      assign(Element.of(flag.flag()));
    } else if (whole instanceof OpResult.Values all) {
      elements.addAll(all.values());
    } else if (whole instanceof OpResult.Items page) {
      page.items().forEach(item -> elements.add(item.element()));
    } else if (whole instanceof OpResult.Entries map) {
      map.entries().forEach(entry -> at(List.of(entry.field())).load(entry.value()));
    }
  }

  /** @param variants the stored forms that an addition keeps instead of adding its own */
  void apply(Op write, List<Element> variants, long nowMs) {
    if (variants.stream().anyMatch(elements::contains)) {
      return;
    }
    switch (write.kind()) {
      case ADD_ELEMENT -> elements.add(((Op.AddElement) write).element());
      case ADD_NEW_ELEMENT -> elements.add(((Op.AddNewElement) write).element());
      case SET_SCORE -> elements.add(((Op.SetScore) write).member());
      case ADD_SCORE -> elements.add(((Op.AddScore) write).member());
      case REMOVE_ELEMENT -> elements.removeIf(((Op.RemoveElement) write).element()::equals);
      case POP -> pop(((Op.Pop) write).last());
      case PUSH -> push((Op.Push) write);
      case APPEND -> append((Op.Append) write);
      case ASSIGN -> assign(((Op.Assign) write).value());
      case ASSIGN_IF_ABSENT -> assign(value().orElse(((Op.AssignIfAbsent) write).value()));
      case PATCH -> PatchedDocument.of(value(), (Op.Patch) write).ifPresent(this::assign);
      case ADD ->
        assign(Element.of(
            value().map(sum -> sum.asNumber().longValue()).orElse(0L) + ((Op.Add) write).amount()));
      case ENABLE -> assign(Element.of(((Op.Enable) write).enabled()));
      case REMOVE_KEY ->
        fields.keySet().removeIf(field -> field.key().equals(((Op.RemoveKey) write).key()));
      case DELETE -> clear();
      case EXPIRE -> {
        long atMs = ((Op.Expire) write).atMs();
        if (atMs > 0 && atMs <= nowMs) {
          clear();
        }
      }
      default -> {} // keeps the content
    }
  }

  private void clear() {
    elements.clear();
    fields.clear();
  }

  private void assign(Element value) {
    elements.add(value);
    Element kept = kind == CrdtKind.MAX_REGISTER
        ? Collections.max(elements, ElementOrder.INSTANCE)
        : kind == CrdtKind.MIN_REGISTER ? Collections.min(elements, ElementOrder.INSTANCE) : value;
    elements.clear();
    elements.add(kept);
  }

  /** A sorted set keeps its member, because only the expected members are looked up in it. */
  private void pop(boolean last) {
    if (elements.isEmpty()) {
      return;
    }
    if (kind.family() == Family.LIST) {
      elements.remove(last ? elements.size() - 1 : 0);
    } else if (kind.family() == Family.SET) {
      elements.removeIf(Collections.min(elements, ElementOrder.INSTANCE)::equals);
    }
  }

  private void push(Op.Push push) {
    elements.add(push.front() ? 0 : elements.size(), push.element());
  }

  private void append(Op.Append append) {
    elements.add(append.element());
    if (append.maxLength() > 0 && elements.size() > append.maxLength()) {
      elements.subList(0, elements.size() - append.maxLength()).clear();
    }
  }
}

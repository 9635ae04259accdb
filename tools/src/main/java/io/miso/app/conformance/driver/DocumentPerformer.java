package io.miso.app.conformance.driver;

import static io.miso.app.conformance.driver.Elements.element;
import static io.miso.app.conformance.driver.Elements.whole;

import io.miso.app.conformance.Protocol;
import io.miso.app.conformance.driver.Performer.Deed;
import io.miso.sdk.Document;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Executes commands on a document. */
final class DocumentPerformer {
  private DocumentPerformer() {}

  static CompletionStage<?> perform(Document<Element> document, Deed deed) {
    return switch (deed.verb()) {
      case "read" -> document.getAsync().thenApply(Performer::value);
      case "get" ->
        document
            .getAsync(String.valueOf(deed.value()), ElementType.ELEMENT)
            .thenApply(Performer::value);
      case "assign" -> document.setAsync(element(deed.value()));
      case "setDefault" -> document.setDefaultAsync(element(deed.value()));
      case "setDefaultAt" -> document.setDefaultAsync(path(deed), part(deed, 1));
      case "set" -> document.setAsync(path(deed), part(deed, 1));
      case "remove" -> document.removeAsync(String.valueOf(deed.value()));
      case "increment" ->
        document
            .incrementAsync(path(deed), element(argument(deed, 1)).asNumber())
            .thenApply(Protocol::number);
      case "append" -> document.appendAsync(path(deed), part(deed, 1));
      case "insert" ->
        document.insertAsync(path(deed), Math.toIntExact(whole(argument(deed, 1))), part(deed, 2));
      case "update" -> document.updateAsync(replacing(deed.value())).thenApply(Performer::value);
      case "updateOrCreate" ->
        document
            .updateAsync(element(argument(deed, 0)), replacing(argument(deed, 1)))
            .thenApply(Elements::value);
      default -> Performer.common(document, Performer::value, deed);
    };
  }

  private static UnaryOperator<Element> replacing(@Nullable Object members) {
    return old -> {
      Map<String, @Nullable Object> all = new HashMap<>(old.asObject());
      all.putAll(element(members).asObject());
      return Element.ofObject(all);
    };
  }

  private static @Nullable Object argument(Deed deed, int index) {
    return ((List<?>) Objects.requireNonNull(deed.value())).get(index);
  }

  private static String path(Deed deed) {
    return String.valueOf(argument(deed, 0));
  }

  private static @Nullable Element part(Deed deed, int index) {
    Object part = argument(deed, index);
    return part == null ? null : element(part);
  }
}

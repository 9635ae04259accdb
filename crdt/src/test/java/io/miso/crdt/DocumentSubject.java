package io.miso.crdt;

import io.miso.crdt.DocumentPatch.Op;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Specifies a flat {@link Document} with a count and optional members. A creation stands unless a creation or deletion has seen it. An edit stands
 * while one of the creations that it has edited does.
 */
final class DocumentSubject extends Subject<Document> {
  private static final JsonPointer COUNT = JsonPointer.parse("/count");

  @Override
  Document empty() {
    return Document.empty();
  }

  @Override
  List<Action> actions() {
    return List.of(
        new Action("create", 0),
        new Action("put", 1),
        new Action("unset", 1),
        new Action("add", 3));
  }

  @Override
  Mutation<Document> mutate(Document state, ReplicaId replica, Action action) {
    if (action.is("create")) {
      return state.set(replica, 0, JsonPointer.ROOT, Value.object(Map.of("count", Value.of(0))));
    }
    JsonPointer member = JsonPointer.ROOT.child(Integer.toString(action.argument()));
    DocumentPatch patch = action.is("add")
        ? DocumentPatch.of(Op.INCREMENT, COUNT, Value.of(action.argument()))
        : DocumentPatch.of(action.is("put") ? Op.SET : Op.UNSET, member, Value.of(true));
    return state.isLive()
        ? state.edit(replica, 0, patch, Document.MAX_WEIGHT)
        : new Mutation<>(state, empty());
  }

  @Override
  boolean writes(Action action) {
    return !action.is("unset");
  }

  @Override
  Object read(Document state) {
    return state.value();
  }

  @Override
  Object expectedValue(List<Event<Document>> visible) {
    List<Event<Document>> creations = creations(visible);
    if (creations.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Value> members = new HashMap<>();
    long count = 0;
    for (Event<Document> edit : visible) {
      boolean stands = creations.stream().anyMatch(edit::saw);
      if (stands && edit.action().is("add")) {
        count += edit.action().argument();
      } else if (stands
          && edit.action().is("put")
          && visible.stream()
              .noneMatch(later -> later.saw(edit) && later.action().is("unset"))) {
        members.put(Integer.toString(edit.action().argument()), Value.of(true));
      }
    }
    members.put("count", Value.of(count));
    return Optional.of(Value.object(members));
  }

  private static List<Event<Document>> creations(List<Event<Document>> visible) {
    return events(
        visible,
        "create",
        (later, creation) -> isDeletion(later) || later.action().is("create"));
  }

  @Override
  Document rebuilt(Document state) {
    return Document.of(state.liveDots(), state.context(), state.writerGroups());
  }
}

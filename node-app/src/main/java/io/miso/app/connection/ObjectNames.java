package io.miso.app.connection;

import io.miso.grpc.node.v1.ListRequest;
import io.miso.grpc.node.v1.ListResponse;
import io.miso.grpc.node.v1.ObjectAddress;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.StatefulObject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the CRDTs of an object, which may be too many for one response. A node of release 0.2 sends all of them
 * at once. Every method throws a {@code UserFailure} if the node refuses the call or does not answer.
 */
public record ObjectNames(NodeConnection node, StatefulObject object) {

  private static final int PAGE = 2_000;

  /** Returns all CRDTs, sorted by name. The stream requests a page at a time. */
  public Stream<CrdtEntry> all() {
    return pages().flatMap(ObjectNames::entries);
  }

  /** Like {@link #all}, but each CRDT is followed by those that it hides in a type conflict. */
  public Stream<CrdtEntry> allWithHidden() {
    return pages()
        .flatMap(page -> page.getCrdtsList().stream())
        .flatMap(
            entry -> Stream.concat(Stream.of(entry.getType()), entry.getHiddenTypesList().stream())
                .map(type -> new CrdtEntry(entry.getName(), type)));
  }

  private Stream<ListResponse> pages() {
    return Stream.iterate(
        page("", PAGE),
        Objects::nonNull,
        page -> page.getNext().isEmpty() ? null : page(page.getNext(), PAGE));
  }

  public boolean isEmpty() {
    return page("", 1).getCrdtsCount() == 0;
  }

  /** Returns the CRDT with a name. Unlike the other methods, it also works while the node is catching up. */
  public Optional<CrdtEntry> lookUp(String name) {
    return entries(list(ListRequest.newBuilder().addNames(name).setFetchesOnlyNames(true)))
        .filter(entry -> entry.name().equals(name))
        .findFirst();
  }

  /** Returns the CRDTs that have one of these names, which must be at most 10,000. */
  public List<CrdtEntry> find(Set<String> names) {
    return names.isEmpty()
        ? List.of()
        : entries(list(ListRequest.newBuilder().addAllNames(names)))
            .filter(entry -> names.contains(entry.name()))
            .toList();
  }

  /** Returns those of at most 10,000 names whose bounded counter spreads its rights continuously. */
  public Set<String> spreading(Set<String> names) {
    return names.isEmpty()
        ? Set.of()
        : list(ListRequest.newBuilder().addAllNames(names).setWithSpreading(true))
            .getCrdtsList()
            .stream()
            .filter(entry -> entry.getSpreadsContinuously())
            .map(entry -> entry.getName())
            .collect(Collectors.toSet());
  }

  private ListResponse page(String after, int limit) {
    return list(ListRequest.newBuilder().setAfter(after).setLimit(limit));
  }

  private ListResponse list(ListRequest.Builder request) {
    request.setObject(
        ObjectAddress.newBuilder().setFunction(object.function()).setObjectId(object.id()));
    return node.ask(stub -> stub.list(request.build()));
  }

  private static Stream<CrdtEntry> entries(ListResponse response) {
    return response.getCrdtsList().stream()
        .map(entry -> new CrdtEntry(entry.getName(), entry.getType()));
  }
}

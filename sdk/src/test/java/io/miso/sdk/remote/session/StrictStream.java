package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Changes;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Results;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Watch;
import io.miso.grpc.session.v1.Welcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullUnmarked;

/**
 * One stream at the node. It applies what it receives at once and answers when it is told to, per CRDT in order, so that a test decides how
 * slow it is and what comes first.
 */
@NullUnmarked // what is missing fails the test
final class StrictStream {

  private final StrictNode node;
  private final Limits limits;
  private final Map<Integer, CrdtName> references = new HashMap<>();
  private final Map<Object, ArrayDeque<GroupResults>> results = new LinkedHashMap<>();
  private final ArrayDeque<ServerFrame> others = new ArrayDeque<>();
  private final Map<Integer, Set<Long>> undelivered = new HashMap<>();
  private final Map<Long, Watch> watches = new LinkedHashMap<>();
  private StrictSession session;
  private boolean isOver;
  private int unanswered;
  int frames;

  StrictStream(StrictNode node) {
    this.node = node;
    this.limits = node.limits();
  }

  boolean isOver() {
    return isOver;
  }

  StrictSession session() {
    return session;
  }

  /** Nothing that arrives from now on is applied. */
  void end() {
    isOver = true;
  }

  void receive(ClientFrame frame) {
    if (isOver) {
      return;
    }
    frames++;
    assertThat(frame.getSerializedSize()).as("bytes").isLessThanOrEqualTo(limits.getFrameBytes());
    assertThat(frame.hasHello()).as("the greeting comes first").isEqualTo(session == null);
    switch (frame.getFrameCase()) {
      case HELLO -> greet(frame.getHello());
      case OPERATIONS -> operations(frame.getOperations());
      case REQUEST -> {
        take(1);
        others.add(ServerFrame.newBuilder()
            .setResponse(session.respond(frame.getRequest()))
            .build());
      }
      case WATCH -> watch(frame.getWatch());
      case UNWATCH -> assertThat(watches.remove(frame.getUnwatch().getWatch())).isNotNull();
      case FAREWELL -> {
        assertThat(unanswered).as("unanswered at the farewell").isZero();
        node.farewell(session);
        end();
      }
      case FRAME_NOT_SET -> throw new AssertionError("an empty frame");
    }
  }

  /** What can be told now: of each CRDT its next results, and the next of everything else. */
  int choices() {
    return results.size() + (others.isEmpty() ? 0 : 1);
  }

  /** Tells one of the choices. */
  ServerFrame tell(int choice) {
    if (choice == results.size()) {
      ServerFrame told = others.remove();
      unanswered -= told.hasResponse() ? 1 : 0;
      return told;
    }
    return told(List.of(List.copyOf(results.keySet()).get(choice)));
  }

  /** Tells all results there are in one frame, or what else comes next. */
  ServerFrame tellAll() {
    return others.isEmpty() ? told(List.copyOf(results.keySet())) : tell(results.size());
  }

  private ServerFrame told(List<Object> crdts) {
    Results.Builder told = Results.newBuilder();
    for (Object crdt : crdts) {
      GroupResults next = results.get(crdt).remove();
      if (results.get(crdt).isEmpty()) {
        results.remove(crdt);
      }
      told.addGroups(next);
      unanswered -= next.getCountsCount() + next.getResultsCount();
    }
    return ServerFrame.newBuilder().setResults(told).build();
  }

  private void greet(Hello hello) {
    assertThat(hello.getProtocolVersion()).isEqualTo(1);
    assertThat(hello.getFunction()).isNotEmpty();
    StrictSession known = hello.getResume().isEmpty() ? null : node.resume(hello.getResume());
    session = known == null ? node.begin() : known;
    session.takeOver(this);
    others.add(ServerFrame.newBuilder()
        .setWelcome(Welcome.newBuilder()
            .setToken(session.token())
            .setResumed(known != null)
            .setSequence(session.hasSequence)
            .setRevision(node.revision)
            .setLimits(limits)
            .setNode(NodeLabel.newBuilder().setName("strict")))
        .build());
  }

  private void groupInSlot(Group group) {
    assertThat(group.getCrdt()).as("slot").isBetween(0, limits.getUnanswered() - 1);
    assertThat(results.values().stream().flatMap(ArrayDeque::stream))
        .as("a slot that is reused before its results were sent")
        .noneMatch(waiting -> waiting.getCrdt() == group.getCrdt());
    assertThat(group.getOperationsCount()).isEqualTo(group.getAdditionsCount() == 0 ? 1 : 0);
    CrdtName name = CrdtName.newBuilder()
        .setObjectId(group.getObjectId())
        .setName(group.getName())
        .setType(group.getType())
        .build();
    long number = group.getFirst();
    // One result per message, so that a stream can break within a group.
    for (Result result : session.perform(name, group)) {
      take(1);
      results
          .computeIfAbsent(name, none -> new ArrayDeque<>())
          .add(packed(GroupResults.newBuilder()
              .setCrdt(group.getCrdt())
              .setFirst(number++)
              .addResults(result)));
    }
  }

  private void operations(Operations operations) {
    if (session.hasSequence) {
      assertThat(operations.getReferencesCount() + operations.getConfirmationsCount())
          .isZero();
      operations.getGroupsList().forEach(this::groupInSlot);
      return;
    }
    operations.getReferencesList().forEach(reference -> {
      assertThat(reference.getCrdt()).isBetween(0, limits.getReferences() - 1);
      assertThat(results).as("bound again while unanswered").doesNotContainKey(reference.getCrdt());
      assertThat(undelivered).doesNotContainKey(reference.getCrdt());
      references.put(reference.getCrdt(), reference.getName());
    });
    Set<Integer> groups = new HashSet<>();
    for (Group group : operations.getGroupsList()) {
      assertThat(groups.add(group.getCrdt())).as("one group for a CRDT").isTrue();
      group(group);
    }
    operations.getConfirmationsList().forEach(confirmation -> {
      assertThat(groups).doesNotContain(confirmation.getCrdt());
      session.confirm(name(confirmation.getCrdt()), confirmation.getConfirmed());
    });
  }

  private CrdtName name(int reference) {
    assertThat(references).containsKey(reference);
    return references.get(reference);
  }

  private void group(Group group) {
    CrdtName name = name(group.getCrdt());
    assertThat(group.getAdditionsCount() == 0).isNotEqualTo(group.getOperationsCount() == 0);
    if (group.getConfirmed() == group.getFirst() - 1 && group.getFirst() > session.last(name)) {
      session.skipTo(name, group.getFirst());
    }
    session.confirm(name, group.getConfirmed());
    assertThat(group.getConfirmed()).isLessThan(group.getFirst());
    GroupResults.Builder told =
        GroupResults.newBuilder().setCrdt(group.getCrdt()).setFirst(group.getFirst());
    long number = group.getFirst();
    for (long addition : group.getAdditionsList()) {
      assertThat(addition).isNotZero();
      Result result = session.perform(
          name, number++, Operation.newBuilder().setAdd(addition).build());
      told.addResults(result);
    }
    boolean isAllAdditions = group.getOperationsCount() > 0
        && group.getOperationsList().stream()
            .allMatch(each -> each.hasAdd() && !each.hasDelivery());
    assertThat(isAllAdditions).as("additions that are not packed").isFalse();
    for (Operation operation : group.getOperationsList()) {
      if (operation.hasDelivery()) {
        undelivered.computeIfAbsent(group.getCrdt(), none -> new HashSet<>()).add(number);
      }
      told.addResults(session.perform(name, number++, operation));
    }
    take(told.getResultsCount());
    results.computeIfAbsent(group.getCrdt(), none -> new ArrayDeque<>()).add(packed(told));
  }

  private static GroupResults packed(GroupResults.Builder told) {
    if (told.getResultsList().stream().allMatch(Result::hasCount)) {
      told.getResultsList().forEach(result -> told.addCounts(result.getCount()));
      told.clearResults();
    }
    return told.build();
  }

  /** Tells that everybody has all changes that asked for it and whose results were told. */
  void deliver() {
    undelivered.forEach((crdt, numbers) ->
        numbers.forEach(number -> others.add(ServerFrame.newBuilder()
            .setDelivered(Delivered.newBuilder()
                .setCrdt(crdt)
                .setNumber(number)
                .addAcknowledged(NodeLabel.newBuilder().setName("other")))
            .build())));
    undelivered.clear();
  }

  private void take(int count) {
    unanswered += count;
    assertThat(unanswered).as("unanswered").isLessThanOrEqualTo(limits.getUnanswered());
  }

  private void watch(Watch watch) {
    assertThat(watches.put(watch.getWatch(), watch)).isNull();
    assertThat(watches.size()).isLessThanOrEqualTo(limits.getWatches());
    List<Change> all = new ArrayList<>();
    node.values().forEach((name, value) -> {
      if (isAbout(watch, name)) {
        all.add(change(name, value));
      }
    });
    tell(watch, all, false);
    tell(watch, List.of(), true);
    node.watch((name, value) -> {
      if (!isOver && watches.containsKey(watch.getWatch()) && isAbout(watch, name)) {
        tell(watch, List.of(change(name, value)), true);
      }
    });
  }

  private void tell(Watch watch, List<Change> changes, boolean complete) {
    others.add(ServerFrame.newBuilder()
        .setChanges(Changes.newBuilder()
            .setWatch(watch.getWatch())
            .addAllChanges(changes)
            .setComplete(complete))
        .build());
  }

  private static Change change(CrdtName name, Result value) {
    return Change.newBuilder()
        .setName(name.getName())
        .setType(name.getType())
        .setValue(value)
        .build();
  }

  private static boolean isAbout(Watch watch, CrdtName name) {
    return watch.getObjectId().equals(name.getObjectId())
        && name.getName().startsWith(watch.getPrefix());
  }
}

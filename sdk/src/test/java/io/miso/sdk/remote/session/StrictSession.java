package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.SyncResponse;
import io.miso.grpc.session.v1.BatchResults;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.ListedCrdt;
import io.miso.grpc.session.v1.ObjectList;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullUnmarked;

/** What a node keeps of one session: per CRDT the last number and the results not confirmed, and the responses. */
@NullUnmarked // what is missing fails the test
final class StrictSession {

  private static final class CrdtRecord {
    private long last;
    private long confirmed;
    private final TreeMap<Long, Result> results = new TreeMap<>();
  }

  private final StrictNode node;
  private final ByteString token;
  private final Map<CrdtName, CrdtRecord> records = new HashMap<>();
  private final TreeMap<Long, Response> responses = new TreeMap<>();
  final boolean hasSequence;
  private final Map<Integer, Map.Entry<Group, List<Result>>> slots = new HashMap<>();
  private long nextNumber = 1;
  private long lastRequest;
  private boolean isRegistered = true;
  private StrictStream stream;

  StrictSession(StrictNode node, ByteString token) {
    this.node = node;
    this.token = token;
    this.hasSequence = node.hasSequences;
  }

  ByteString token() {
    return token;
  }

  /** A newer stream takes the place of the older one. */
  void takeOver(StrictStream newer) {
    end();
    stream = newer;
  }

  void end() {
    if (stream != null) {
      stream.end();
    }
  }

  /** How many results are kept. */
  int kept() {
    return records.values().stream().mapToInt(each -> each.results.size()).sum();
  }

  long last(CrdtName name) {
    CrdtRecord known = records.get(name);
    return known == null ? 0 : known.last;
  }

  /** Applies it, or answers from the record. */
  Result perform(CrdtName name, long number, Operation operation) {
    isRegistered = true;
    CrdtRecord kept = records.computeIfAbsent(name, none -> new CrdtRecord());
    assertThat(number).as("number in %s", name.getName()).isBetween(1L, kept.last + 1);
    if (number == kept.last + 1) {
      kept.last = number;
      kept.results.put(number, node.apply(name, operation));
    } else {
      assertThat(kept.results).as("the result asked for again").containsKey(number);
      if (operation.hasRead()) {
        kept.results.put(number, node.apply(name, operation));
      }
    }
    return kept.results.get(number);
  }

  /** Applies a group of the sequence, or returns the results in its slot. */
  List<Result> perform(CrdtName name, Group group) {
    if (group.getFirst() != nextNumber) {
      assertThat(slots.get(group.getCrdt()).getKey()).as("the resent group").isEqualTo(group);
      return slots.get(group.getCrdt()).getValue();
    }
    List<Operation> operations = new ArrayList<>(group.getOperationsList());
    group
        .getAdditionsList()
        .forEach(amount -> operations.add(Operation.newBuilder().setAdd(amount).build()));
    nextNumber += operations.size();
    List<Result> results =
        operations.stream().map(each -> node.apply(name, each)).toList();
    slots.put(group.getCrdt(), Map.entry(group, results));
    return results;
  }

  /** The client had forgotten the CRDT, and goes on with a number above all that were. */
  void skipTo(CrdtName name, long first) {
    CrdtRecord kept = records.computeIfAbsent(name, none -> new CrdtRecord());
    assertThat(first).isGreaterThan(kept.last);
    kept.last = first - 1;
  }

  void confirm(CrdtName name, long number) {
    CrdtRecord kept = records.computeIfAbsent(name, none -> new CrdtRecord());
    assertThat(number).as("confirmed").isBetween(kept.confirmed, kept.last);
    kept.confirmed = number;
    kept.results.headMap(number, true).clear();
  }

  Response respond(Request request) {
    assertThat(request.getNumber()).as("request").isBetween(1L, lastRequest + 1);
    assertThat(request.getConfirmed()).isLessThan(request.getNumber());
    if (request.getNumber() == lastRequest + 1) {
      lastRequest++;
      responses.put(
          lastRequest, answer(request).toBuilder().setNumber(lastRequest).build());
    }
    responses.headMap(request.getConfirmed(), true).clear();
    if (request.hasList() || request.hasSync()) {
      return answer(request).toBuilder().setNumber(request.getNumber()).build();
    }
    assertThat(responses).as("the response asked for again").containsKey(request.getNumber());
    return responses.get(request.getNumber());
  }

  private Response answer(Request request) {
    Response.Builder response = Response.newBuilder();
    switch (request.getKindCase()) {
      case BATCH ->
        response.setBatch(BatchResults.newBuilder().addAllResults(node.apply(request.getBatch())));
      case LIST -> {
        List<CrdtName> names = node.values().keySet().stream()
            .filter(name -> name.getObjectId().equals(request.getList().getObjectId()))
            .toList();
        ObjectList.Builder list = ObjectList.newBuilder();
        names.forEach(name ->
            list.addCrdts(ListedCrdt.newBuilder().setName(name.getName()).setType(name.getType())));
        response.setList(list);
      }
      case SYNC -> response.setSync(SyncResponse.getDefaultInstance());
      case DELETE_NAME -> {
        long deleted = node.values().keySet().stream()
            .filter(name -> name.getObjectId().equals(request.getDeleteName().getObjectId())
                && name.getName().equals(request.getDeleteName().getName()))
            .filter(node::delete)
            .count();
        response.setDeleted(deleted > 0);
      }
      case DELETE_OBJECT -> {
        long deleted = node.values().keySet().stream()
            .filter(name -> name.getObjectId().equals(request.getDeleteObject().getObjectId()))
            .filter(node::delete)
            .count();
        response.setDeletedCount((int) deleted);
      }
      case REGISTER -> {
        response.setRegistered(!isRegistered);
        isRegistered = true;
      }
      case UNREGISTER -> {
        response.setUnregistered(isRegistered);
        isRegistered = false;
      }
      case LIST_OBJECTS, QUERY, INDEX -> throw new AssertionError("a request of a later revision");
      case KIND_NOT_SET -> throw new AssertionError("an empty request");
    }
    return response.build();
  }

  boolean isRegistered() {
    return isRegistered;
  }
}

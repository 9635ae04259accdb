package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Delivered;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Read;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.Value;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.MisoException;
import io.miso.sdk.SessionSettings;
import io.miso.sdk.WhileAway;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.remote.session.Call.OperationCall;
import io.miso.sdk.remote.session.Call.RequestCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;

/** A core and a strict node with a wire between them that a test moves frame by frame. */
@NullUnmarked // what is missing fails the test
final class CoreFixture {

  static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
  static final Duration PATIENCE = Duration.ofSeconds(5);

  static final OpResultCodec CODEC = new OpResultCodec(new Endings("127.0.0.1:5001"));

  /** A caller; remembers what it was told, and that it was told once. */
  static final class Caller {
    final int id;
    final CrdtRef ref;
    Result result;
    Response response;
    MisoException failure;
    Delivered delivered;
    MisoException notDelivered;

    Caller(int id, CrdtRef ref) {
      this.id = id;
      this.ref = ref;
    }

    boolean isTold() {
      return result != null || failure != null || response != null;
    }

    private void once() {
      if (isTold()) {
        throw new AssertionError("told twice: " + id);
      }
    }

    void result(OpResult told) {
      once();
      result = told instanceof OpResult.Count count
          ? Result.newBuilder().setCount(count.count()).build()
          : StrictNode.done();
    }

    void response(Response told) {
      once();
      response = told;
    }

    void failed(Throwable told) {
      once();
      failure = (MisoException) told;
    }

    OpResult.Stage<Delivered> report() {
      OpResult.Stage<Delivered> report = new OpResult.Stage<>(() -> null);
      var unused = report.whenComplete((told, why) -> {
        delivered = told;
        notDelivered = (MisoException) why;
      });
      return report;
    }
  }

  /** Which tells its caller each time it is completed, as a stage would not. */
  private static final class Told extends OperationCall<OpResult> {
    private final Caller caller;

    Told(Caller caller, long amount) {
      super(() -> null, CODEC, caller.ref, amount, Function.identity());
      this.caller = caller;
    }

    Told(Caller caller, Operation operation) {
      super(
          () -> null,
          CODEC,
          caller.ref,
          operation,
          operation.hasDelivery() ? caller.report() : null,
          Function.identity());
      this.caller = caller;
    }

    @Override
    public boolean complete(OpResult result) {
      caller.result(result);
      return super.complete(result);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
      caller.failed(failure.getCause());
      return super.completeExceptionally(failure);
    }
  }

  final StrictNode node = new StrictNode();
  final SessionCore core;
  final ArrayDeque<ClientFrame> toNode = new ArrayDeque<>();
  final ArrayDeque<ServerFrame> toCore = new ArrayDeque<>();
  final List<Caller> callers = new ArrayList<>();
  StrictStream stream;
  long now = Long.MAX_VALUE - 5; // a clock that wraps must do

  CoreFixture(WhileAway whileAway, boolean resume, int unanswered, int waiting) {
    core = new SessionCore(
        new ConnectionSettings(
            "127.0.0.1",
            5001,
            "sums",
            "here",
            "sums-1",
            Duration.ofSeconds(5),
            CALL_TIMEOUT,
            new SessionSettings(whileAway, resume, unanswered, waiting)),
        new Endings("127.0.0.1:5001"));
  }

  static CoreFixture create() {
    return new CoreFixture(new WhileAway(1_000, PATIENCE, true), true, 4_096, 100_000);
  }

  static CrdtRef counter(String name) {
    return new CrdtRef("object", name, CrdtKind.PNCOUNTER);
  }

  static CrdtRef set(String name) {
    return new CrdtRef("object", name, CrdtKind.OR_SET);
  }

  static CrdtName name(CrdtRef ref) {
    return CrdtName.newBuilder()
        .setObjectId(ref.objectId())
        .setName(ref.name())
        .setType(CrdtType.valueOf(ref.kind().name()))
        .build();
  }

  static Operation addElement(long element) {
    return Operation.newBuilder()
        .setAddElement(Value.newBuilder().setWhole(element))
        .build();
  }

  static Operation read() {
    return Operation.newBuilder().setRead(Read.getDefaultInstance()).build();
  }

  Caller add(CrdtRef counter, long amount) {
    Caller caller = caller(counter);
    core.take(new Told(caller, amount), now);
    return caller;
  }

  Caller perform(CrdtRef ref, Operation operation) {
    Caller caller = caller(ref);
    core.take(new Told(caller, operation), now);
    return caller;
  }

  Caller ask(CrdtRef ref, Request request, boolean changes) {
    Caller caller = caller(ref);
    core.take(
        new RequestCall<>(() -> null, request, changes, CALL_TIMEOUT, response -> response) {
          @Override
          public boolean complete(Response response) {
            caller.response(response);
            return super.complete(response);
          }

          @Override
          public boolean completeExceptionally(Throwable failure) {
            caller.failed(failure);
            return super.completeExceptionally(failure);
          }
        },
        now);
    return caller;
  }

  private Caller caller(CrdtRef ref) {
    Caller caller = new Caller(callers.size() + 1, ref);
    callers.add(caller);
    return caller;
  }

  /** A stream, and the welcome to it. */
  void connect() {
    openStream();
    exchange();
  }

  void openStream() {
    stream = new StrictStream(node);
    toNode.add(core.hello());
  }

  /** The stream breaks; what was under way is lost. */
  void lose() {
    toNode.clear();
    toCore.clear();
    stream = null;
    core.lost("cut", now);
  }

  void send() {
    for (ClientFrame frame = core.nextFrame(); frame != null; frame = core.nextFrame()) {
      toNode.add(frame);
    }
  }

  /** Sends; the frames that were sent. */
  List<ClientFrame> sent() {
    send();
    return List.copyOf(toNode);
  }

  void arriveAtNode() {
    while (!toNode.isEmpty()) {
      stream.receive(toNode.remove());
    }
  }

  void answer() {
    while (stream.choices() > 0) {
      core.received(stream.tell(0), now);
    }
  }

  /** Everything goes to and fro until nothing is left to say. */
  void exchange() {
    do {
      send();
      arriveAtNode();
      answer();
      send();
    } while (!toNode.isEmpty());
  }

  void pass(Duration time) {
    now += time.toNanos();
    core.tick(now);
  }
}

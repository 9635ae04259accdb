package io.miso.node.endpoint;

import akka.NotUsed;
import akka.grpc.ProtobufSerializer;
import akka.grpc.javadsl.GoogleProtobufSerializer;
import akka.grpc.javadsl.GrpcMarshalling;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Materializer;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInHandler;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.TimerGraphStageLogic;
import akka.util.ByteString;
import com.google.protobuf.AbstractParser;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Redirect;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.SessionService;
import io.miso.grpc.session.v1.SessionServiceHandlerFactory;
import io.miso.node.endpoint.call.Calls;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.security.Caller;
import io.miso.node.session.SessionStream;
import io.miso.node.session.Sessions;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.session.frame.SessionFault.Kind;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.SocketLoop;
import io.miso.node.transport.FrameLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles requests that open a session, and rejects frames above the node's announced limit. */
record SessionRequests(
    Sessions sessions,
    Calls calls,
    long maxFrameBytes,
    Materializer materializer,
    LimitCounts limits,
    DirectServer direct,
    Supplier<SocketLoop> loops)
    implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  /**
   * The maximum nesting of messages. The deepest value in the deepest map needs about 120 levels,
   * and protobuf's default is 100.
   */
  static final int MAX_DEPTH = 256;

  private static final ProtobufSerializer<ClientFrame> FRAMES =
      new GoogleProtobufSerializer<>(new AbstractParser<ClientFrame>() {
        @Override
        public ClientFrame parsePartialFrom(CodedInputStream input, ExtensionRegistryLite registry)
            throws InvalidProtocolBufferException {
          input.setRecursionLimit(MAX_DEPTH);
          return ClientFrame.parser().parsePartialFrom(input, registry);
        }
      });

  /** Offers direct connections. */
  interface Redirects {

    /** Returns nothing if the session stays on gRPC. */
    Optional<Redirect> offer(Hello hello);
  }

  /**
   * Creates a handler per session, which tracks the errors in its bytes. Sessions are long-lived,
   * so that is cheap.
   */
  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) throws Exception {
    CompletableFuture<SessionFault> fault = new CompletableFuture<>();
    FrameLimit limit = new FrameLimit(
        maxFrameBytes,
        () -> limits.refusedBy(Limit.REQUEST_BYTES),
        what -> new SessionFault(Kind.LIMIT, "the client " + what));
    HttpRequest limited = request.withEntity(HttpEntities.createChunked(
        request.entity().getContentType(),
        limit.failIfTruncated(request
            .entity()
            .getDataBytes()
            .map((ByteString bytes) -> checked(bytes, limit, fault)))));
    Caller caller = calls.admitted(request);
    SessionService service = frames ->
        frames.via(new SessionStage(sessions, caller, fault, hello -> redirect(hello, caller)));
    return request.getUri().path().endsWith("/Open")
        ? opened(limited, service)
        : SessionServiceHandlerFactory.partial(
                service,
                SessionService.name,
                materializer,
                Statuses::handler,
                materializer.system())
            .apply(limited);
  }

  private Optional<Redirect> redirect(Hello hello, Caller caller) {
    return hello.getDialledPort() != direct.grpcPort()
        ? Optional.empty()
        : direct.redirect(new DirectServer.Service(
            null,
            loops,
            channel -> new DirectSession(channel, sessions, caller, maxFrameBytes, limits)));
  }

  /** Like the generated handler, but with a higher recursion limit for frames. */
  private CompletionStage<HttpResponse> opened(HttpRequest request, SessionService service) {
    return Statuses.negotiated(
        request,
        materializer.system(),
        (reader, writer) -> GrpcMarshalling.unmarshalStream(
                request.entity(), FRAMES, materializer, reader)
            .thenApply(frames -> GrpcMarshalling.marshalStream(
                service.open(frames),
                SessionService.Serializers.ServerFrameSerializer,
                writer,
                materializer.system(),
                Statuses::handler)));
  }

  /**
   * Drops all bytes after a fault. Throwing would reset the stream before the client reads the
   * status.
   */
  private static ByteString checked(
      ByteString bytes, FrameLimit limit, CompletableFuture<SessionFault> fault) {
    if (!fault.isDone()) {
      try {
        return limit.checked(bytes);
      } catch (SessionFault e) {
        fault.complete(e);
      }
    }
    return ByteString.emptyByteString();
  }

  /**
   * Runs a {@link SessionStream} as an Akka stream stage. It pulls the client's next frame only
   * while the session has capacity, and pushes ready frames whenever the network has demand.
   */
  static final class SessionStage extends GraphStage<FlowShape<ClientFrame, ServerFrame>> {

    private static final Logger log = LoggerFactory.getLogger(SessionStage.class);

    /** Time for a client that is still sending to read the status before its stream is reset. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private final Inlet<ClientFrame> in = Inlet.create("session.in");
    private final Outlet<ServerFrame> out = Outlet.create("session.out");
    private final Sessions sessions;
    private final Caller caller;
    private final CompletionStage<SessionFault> bytesFault;
    private final Redirects redirects;

    /**
     * Creates a stage for one stream.
     *
     * @param caller the client that opened it
     * @param bytesFault completes if the client's bytes are not valid session frames
     */
    SessionStage(
        Sessions sessions,
        Caller caller,
        CompletionStage<SessionFault> bytesFault,
        Redirects redirects) {
      this.redirects = redirects;
      this.sessions = sessions;
      this.caller = caller;
      this.bytesFault = bytesFault;
    }

    @Override
    public FlowShape<ClientFrame, ServerFrame> shape() {
      return FlowShape.of(in, out);
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
      return new Logic();
    }

    private final class Logic extends TimerGraphStageLogic {
      /**
       * Preserves the order of tasks, because a stage's async callbacks can overtake each other.
       */
      private final Queue<Runnable> turns = new ConcurrentLinkedQueue<>();

      private final AtomicBoolean woken = new AtomicBoolean();
      private final AsyncCallback<NotUsed> wake = createAsyncCallback(woken -> takeTurns());
      private final SessionStream stream = new SessionStream(sessions, caller, this::inTurn);
      private boolean ended;
      private boolean isFirstFrame = true;

      Logic() {
        super(shape());
        setHandler(in, new AbstractInHandler() {
          @Override
          public void onPush() {
            ClientFrame frame = grab(in);
            if (ended) {
              pull(in);
            } else if (!redirected(frame)) {
              turn(() -> stream.take(frame));
            }
          }

          /**
           * Reports malformed bytes to the client. A broken stream is not an error, and cannot be
           * reported.
           */
          @Override
          public void onUpstreamFailure(Throwable failure) {
            if (failure instanceof IOException) {
              failStage(failure);
            } else {
              log.debug("a session stream failed: {}", failure.toString());
              completeStage();
            }
          }

          @Override
          public void onUpstreamFinish() {
            if (ended) {
              completeStage();
            } else {
              turn(stream::halfClosed);
            }
          }
        });
        setHandler(out, new AbstractOutHandler() {
          @Override
          public void onPull() {
            goOn();
          }
        });
      }

      @Override
      public void preStart() {
        bytesFault.thenAccept(fault -> inTurn(() -> {
          throw fault;
        }));
      }

      @Override
      public void postStop() {
        stream.closed();
      }

      @Override
      public void onTimer(Object key) {
        completeStage();
      }

      /** Answers the first frame with a redirect, if the client accepts one. The client then closes the stream. */
      private boolean redirected(ClientFrame frame) {
        Optional<Redirect> redirect =
            isFirstFrame && frame.hasHello() ? redirects.offer(frame.getHello()) : Optional.empty();
        isFirstFrame = false;
        if (redirect.isPresent()) {
          ended = true;
          emit(out, ServerFrame.newBuilder().setRedirect(redirect.get()).build(), () -> {
            complete(out);
            linger();
          });
        }
        return redirect.isPresent();
      }

      private void inTurn(Runnable action) {
        turns.add(action);
        if (woken.compareAndSet(false, true)) {
          wake.invoke(NotUsed.getInstance());
        }
      }

      private void takeTurns() {
        woken.set(false);
        turn(() -> {
          for (Runnable next = turns.poll(); next != null; next = turns.poll()) {
            next.run();
          }
        });
      }

      private void turn(Runnable action) {
        if (!ended) {
          try {
            action.run();
            goOn();
          } catch (SessionFault fault) {
            end(fault);
          }
        }
      }

      private void goOn() {
        SessionFault fault = stream.fault();
        if (fault != null) {
          end(fault);
          return;
        }
        if (isAvailable(out)) {
          @Nullable ServerFrame frame = stream.next();
          if (frame != null) {
            push(out, frame);
          }
        }
        if (stream.isOver()) {
          completeStage();
        } else if (stream.wantsMore() && !hasBeenPulled(in) && !isClosed(in)) {
          pull(in);
        }
      }

      /**
       * Fails the output but keeps reading. Closing the input at the same time would lose the
       * response, which has the reason.
       */
      private void end(SessionFault fault) {
        ended = true;
        stream.closed();
        fail(out, fault);
        linger();
      }

      private void linger() {
        if (isClosed(in)) {
          completeStage();
          return;
        }
        setKeepGoing(true);
        scheduleOnce("linger", LINGER);
        if (!hasBeenPulled(in)) {
          pull(in);
        }
      }
    }
  }
}

package io.miso.bench.session;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.http.javadsl.Http;
import akka.stream.javadsl.Source;
import com.typesafe.config.ConfigFactory;
import io.miso.bench.comparison.LocalNodes;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Results;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.SessionService;
import io.miso.grpc.session.v1.SessionServiceHandlerFactory;
import java.io.IOException;
import java.util.Collections;
import java.util.regex.Pattern;

/** The least that a stream costs: the actor system configuration and messages of a node, and an answer to each frame with nothing behind it. */
public final class EchoServer {
  private static final String LISTENING = "listening on port ";

  /** What it prints once it serves, with its port. */
  public static final Pattern READY = Pattern.compile(LISTENING + "(\\d+)");

  private static final ServerFrame ONE = answer(1);
  private static final ServerFrame MANY = answer(SessionBenchmark.UNDER_WAY);

  private EchoServer() {}

  /** As large as the answer to so many additions in the middle of a run. */
  private static ServerFrame answer(int additions) {
    return ServerFrame.newBuilder()
        .setResults(Results.newBuilder()
            .addGroups(GroupResults.newBuilder()
                .setFirst(100_000)
                .addAllCounts(Collections.nCopies(additions, 1_000_000L))))
        .build();
  }

  /** Serves until its standard input ends. */
  public static void main(String[] args) throws IOException {
    ActorSystem<Object> system = ActorSystem.create(
        Behaviors.empty(),
        "miso",
        ConfigFactory.defaultOverrides()
            .withFallback(ConfigFactory.parseResources("miso-server.conf"))
            .withFallback(LocalNodes.ofSystem()));
    int port = Http.get(system)
        .newServerAt("127.0.0.1", 0)
        .bind(SessionServiceHandlerFactory.create(new Echo(), system))
        .toCompletableFuture()
        .join()
        .localAddress()
        .getPort();
    System.out.println(LISTENING + port);
    while (System.in.read() >= 0) {}
    system.terminate();
  }

  private record Echo() implements SessionService {
    @Override
    public Source<ServerFrame, NotUsed> open(Source<ClientFrame, NotUsed> in) {
      return in.map(
          frame -> frame.getOperations().getGroups(0).getAdditionsCount() == 1 ? ONE : MANY);
    }
  }
}

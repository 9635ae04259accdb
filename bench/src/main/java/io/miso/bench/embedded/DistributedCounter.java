package io.miso.bench.embedded;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.cluster.Cluster;
import akka.cluster.ddata.DistributedData;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.PNCounter;
import akka.cluster.ddata.PNCounterKey;
import akka.cluster.ddata.Replicator;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.pattern.Patterns;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A counter of Akka Distributed Data in a cluster of one, written locally. It has the dispatcher of a node, and its answers go to one actor, as asking for each costs more. */
final class DistributedCounter implements AutoCloseable {
  private static final Key<PNCounter> KEY = PNCounterKey.create("operations");

  private record Reply(CompletableFuture<Long> to) {}

  private static final class Answers extends AbstractActor {
    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(
              Replicator.UpdateResponse.class,
              response -> ((Reply) response.getRequest().orElseThrow()).to().complete(1L))
          .build();
    }
  }

  private final ActorSystem system = ClusterSystem.start(0, ConfigFactory.empty());
  private final ActorRef replicator = DistributedData.get(system).replicator();
  private final SelfUniqueAddress self = DistributedData.get(system).selfUniqueAddress();
  private final ActorRef answers = system.actorOf(Props.create(Answers.class, Answers::new));

  DistributedCounter() {
    Cluster.get(system).join(Cluster.get(system).selfAddress());
  }

  CompletableFuture<Long> add() {
    Reply reply = new Reply(new CompletableFuture<>());
    replicator.tell(
        new Replicator.Update<>(
            KEY,
            PNCounter.create(),
            Replicator.writeLocal(),
            Optional.<Object>of(reply),
            counter -> counter.increment(self, 1)),
        answers);
    return reply.to();
  }

  long value() {
    Object answer = Patterns.ask(
            replicator, new Replicator.Get<>(KEY, Replicator.readLocal()), Duration.ofMinutes(1))
        .toCompletableFuture()
        .join();
    return ((PNCounter) ((Replicator.GetSuccess<?>) answer).dataValue())
        .getValue()
        .longValueExact();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}

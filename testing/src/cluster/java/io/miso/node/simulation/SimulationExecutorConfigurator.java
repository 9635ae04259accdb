package io.miso.node.simulation;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;

/** Lets Akka's configuration refer to one node's share of a {@link SimulationExecutor}. */
public final class SimulationExecutorConfigurator extends ExecutorServiceConfigurator {
  private final String id;
  private final String part;

  /** Called by Akka. */
  public SimulationExecutorConfigurator(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    id = config.getString("simulation-id");
    part = config.getString("simulation-part");
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(
      String name, ThreadFactory threadFactory) {
    return new ExecutorServiceFactory() {
      @Override
      public ExecutorService createExecutorService() {
        return SimulationExecutor.of(id).partOf(part);
      }
    };
  }
}

package io.miso.redis.context;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.DatabaseHost;
import io.miso.node.identity.NodeClock;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.command.Client;
import io.miso.redis.command.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The running server, as families of commands see it. Registering a family must not need the node, so that the table can also be built without
 * one; work that needs it belongs in {@link #onStart}. Unless a method says otherwise, only the databases' event loop may call it.
 */
public final class ServerContext {

  /** The release of Redis that the port reports to clients, as Valkey 8 does. */
  public static final String REDIS_VERSION = "7.2.4";

  private record Running(DatabaseHost node, ServerLoop loop, int port) {}

  private final CommandTable table = new CommandTable();
  private final Statistics statistics = new Statistics();
  private final RuntimeConfig config = new RuntimeConfig();
  private final SharedParameters parameters = new SharedParameters(this, config);
  private final InfoFigures info = new InfoFigures();
  private final List<Runnable> startActions = new ArrayList<>();
  private final List<Runnable> stopActions = new ArrayList<>();

  private final List<MovableState> movableStates = new ArrayList<>(List.of(config));
  private @Nullable KeyspaceListener keyspaceListener;
  private CommandListener commandListener = (client, command, args, micros) -> {};
  private Consumer<Client> poller = except -> {};
  private @Nullable BusyScript busyScript;
  private volatile @Nullable Running running;

  public CommandTable table() {
    return table;
  }

  /** Returns the statistics. Any thread may call this. */
  public Statistics statistics() {
    return statistics;
  }

  public RuntimeConfig config() {
    return config;
  }

  public SharedParameters parameters() {
    return parameters;
  }

  public InfoFigures info() {
    return info;
  }

  /** Returns the node. Any thread may call this, once the server has started. */
  public DatabaseHost node() {
    return running().node;
  }

  public NodeSettings.Redis settings() {
    return node().settings().redis();
  }

  public NodeClock clock() {
    return running().loop.clock();
  }

  /** Returns the port that the server listens on. */
  public int port() {
    return running().port;
  }

  /** Runs a task on the event loop, unless the loop has stopped. Any thread may call this. */
  public void execute(Runnable task) {
    running().loop.execute(task);
  }

  /** Runs a task on the event loop after a delay. The task can still run shortly after it was cancelled. */
  public Future<?> schedule(long delayMs, Runnable task) {
    return running().loop.schedule(delayMs, task);
  }

  /** Adds an action that runs on the loop before the first command. */
  public void onStart(Runnable action) {
    startActions.add(action);
  }

  /** Adds an action that runs on the loop after the last command. */
  public void onStop(Runnable action) {
    stopActions.add(action);
  }

  public void addMovableState(MovableState state) {
    movableStates.add(state);
  }

  public List<MovableState> movableStates() {
    return movableStates;
  }

  /** Returns what this port has of a function outside its databases. */
  public FunctionState export(String function) {
    FunctionState.Builder state = FunctionState.newBuilder().setFunction(function);
    movableStates.forEach(each -> each.export(state));
    return state.build();
  }

  /** Adopts the result of {@link #export} on another node. */
  public void restore(FunctionState state) {
    movableStates.forEach(each -> each.restore(state));
  }

  public void setKeyspaceListener(@Nullable KeyspaceListener listener) {
    keyspaceListener = listener;
  }

  public @Nullable KeyspaceListener keyspaceListener() {
    return keyspaceListener;
  }

  public void setCommandListener(CommandListener listener) {
    commandListener = listener;
  }

  public CommandListener commandListener() {
    return commandListener;
  }

  /** Sets the action that serves all clients but one. Only the server calls this. */
  public void setPoller(Consumer<Client> action) {
    poller = action;
  }

  /** Handles the requests of other clients in the middle of a script. None of them uses the engine before the script has ended. */
  public void serveOthers(BusyScript script) {
    busyScript = script;
    try {
      poller.accept(script.call().client());
    } finally {
      busyScript = null;
    }
  }

  /** See {@link ServerLoop#servePeers}. */
  public void servePeers() {
    running().loop.servePeers();
  }

  /** Returns the script that the current request interrupts, or null. */
  public @Nullable BusyScript busyScript() {
    return busyScript;
  }

  /** Attaches the node and runs the start actions. Only the server calls this. */
  public void start(DatabaseHost node, ServerLoop loop, int port) {

    running = new Running(node, loop, port);
    startActions.forEach(Runnable::run);
  }

  /** Cancels the timers and runs the stop actions. Only the server calls this. */
  public void stop() {
    running().loop.cancelTimers();
    stopActions.forEach(Runnable::run);
  }

  private Running running() {
    return Objects.requireNonNull(running, "the server has not started");
  }
}

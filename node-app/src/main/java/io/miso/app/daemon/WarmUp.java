package io.miso.app.daemon;

import io.miso.app.process.Exit;
import io.miso.node.MisoNode;
import java.util.Map;

/**
 * The training run from which the launcher learns which classes a node needs: a private daemon,
 * with a {@link Rehearsal} in it.
 */
public final class WarmUp {
  private static final Map<String, String> VARIABLES = Map.of(
      "MISO_GRPC_HOST",
      "127.0.0.1",
      "MISO_GRPC_PORT",
      "0",
      "MISO_MANAGEMENT_PORT",
      "0",
      "MISO_OVERLAY_DISCOVERY_NODE_TYPE",
      "config",
      "MISO_WARM_UP",
      "off",
      "MISO_STORAGE_MODE",
      "none");

  private WarmUp() {}

  /** Takes no arguments, and ends the process. */
  @SuppressWarnings("CatchAndPrintStackTrace") // as for every command
  public static void main(String[] none) {
    LogOutput.forCommands();
    Exit.cleanlyOnSignal();
    try {
      MisoNode daemon = Daemon.start(VARIABLES, null);
      new Rehearsal(daemon.settings()).train();
    } catch (RuntimeException e) {
      e.printStackTrace();
      Exit.now(1);
    }
    Exit.now(0);
  }
}

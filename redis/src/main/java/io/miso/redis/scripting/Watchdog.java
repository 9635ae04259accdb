package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.context.BusyScript;
import io.miso.redis.context.ServerContext;

/** Lets other clients be heard during one run of a script, once that has exceeded {@code busy-reply-threshold}. */
final class Watchdog implements BusyScript {

  private static final long MIN_PAUSE_MS = 2;

  /** One poll that a garbage collection prolongs must not make the script unkillable. */
  private static final long MAX_PAUSE_MS = 250;

  /** Peers are served whatever the threshold, because their silence would end their streams. */
  private static final long PEER_PAUSE_MS = 20;

  /** A poll visits every connection. The script gets this multiple of its duration before the next one. */
  private static final long PAUSE_FACTOR = 10;

  /** The schedule of polls, which the scripts of a transaction share. */
  private static final class Polls {
    private long elapsedMs;
    private long nextPeerPollMs = PEER_PAUSE_MS;
    private long nextPollMs = 1;
    private boolean hasPolled;
  }

  private final ServerContext context;
  private final Call call;
  private final Polls polls;
  private boolean isKilled;

  Watchdog(ServerContext context, Call call) {
    this.context = context;
    this.call = call;
    this.polls = call.attachment(Polls.class, Polls::new);
  }

  /** Serves the other clients if that is due. Throws {@link DiscardedException} if one of them kills the script. */
  void check(long runMs) {
    if (runMs >= polls.nextPeerPollMs) {
      polls.nextPeerPollMs = runMs + PEER_PAUSE_MS;
      context.servePeers();
    }
    if (polls.hasPolled) {
      polls.hasPolled = false;
      long pauseMs = Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * (runMs - polls.elapsedMs));
      polls.nextPollMs = runMs + Math.max(MIN_PAUSE_MS, pauseMs);
    } else if (runMs >= polls.nextPollMs) {
      long thresholdMs =
          Long.parseLong(context.config().get(call.client().function(), "busy-reply-threshold"));
      if (thresholdMs == 0) {
        polls.nextPollMs = Long.MAX_VALUE;
      } else if (runMs < thresholdMs) {
        polls.nextPollMs = thresholdMs;
      } else {
        poll(runMs);
      }
    }
  }

  private void poll(long runMs) {
    polls.elapsedMs = runMs;
    polls.hasPolled = true;
    context.serveOthers(this);
    if (isKilled) {
      throw DiscardedException.of(
          call, "Script killed by user with " + killCommand() + ". Its changes were discarded.");
    }
  }

  private String killCommand() {
    return isFunction() ? "FUNCTION KILL" : "SCRIPT KILL";
  }

  @Override
  public Call call() {
    return call;
  }

  @Override
  public String busyError() {
    return "BUSY MISO is busy running a script. You can only call " + killCommand() + ".";
  }

  @Override
  public boolean isFunction() {
    return call.command().name().startsWith("fcall");
  }

  @Override
  public long elapsedMs() {
    return polls.elapsedMs;
  }

  @Override
  public void kill() {
    isKilled = true;
  }
}

package io.miso.app.trigger;

import io.miso.grpc.node.v1.TriggerRequest.Action;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code miso trigger}: manages the triggers of a node's site. */
@Command(
    name = "trigger",
    description = "Post changes to an HTTP receiver, such as a serverless function.",
    subcommands = {
      AddTrigger.class,
      ListTriggers.class,
      TriggerCommand.Pause.class,
      TriggerCommand.Resume.class,
      TriggerCommand.Retry.class,
      TriggerCommand.Skip.class,
      TriggerCommand.Remove.class
    })
public final class TriggerCommand {
  @Command(name = "pause", description = "Stop delivering. The changes wait.")
  static final class Pause extends TriggerChange {
    @Override
    public void run() {
      change(Action.PAUSE, "paused");
    }
  }

  @Command(name = "resume", description = "Continue after a pause.")
  static final class Resume extends TriggerChange {
    @Override
    public void run() {
      change(Action.RESUME, "resumed");
    }
  }

  @Command(name = "retry", description = "Send the dead letters again, and end the backoff.")
  static final class Retry extends TriggerChange {
    @Option(
        names = "--discard",
        description =
            "Give up on the dead letters instead. A trigger that consumes then removes their entries.")
    private boolean discards;

    @Override
    public void run() {
      change(
          discards ? Action.DISCARD : Action.RETRY,
          (discards ? "discards" : "retries") + " its dead letters");
    }
  }

  @Command(
      name = "skip",
      description =
          "Make dead letters of the failing events, so that the entries behind them continue.")
  static final class Skip extends TriggerChange {
    @Override
    public void run() {
      change(Action.SKIP, "makes dead letters of its failing events");
    }
  }

  @Command(name = "remove", description = "Remove a trigger with its progress. The data stays.")
  static final class Remove extends TriggerChange {
    @Option(
        names = "--former",
        description =
            "Remove only the progress of the functions and patterns that the configuration has replaced.")
    private boolean isFormer;

    @Override
    public void run() {
      if (isFormer) {
        change(Action.REMOVE_FORMER, "keeps no former function or pattern");
      } else {
        change(Action.REMOVE, "removed");
      }
    }
  }
}

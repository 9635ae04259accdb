package io.miso.node;

import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Storage.Mode;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Storage;
import io.miso.node.storage.Turns;
import io.miso.node.storage.space.Reserve;
import io.miso.surroundings.Address;
import io.miso.surroundings.HostName;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Opens a node's storage. If the data directory is free, its recovery runs beside the start of the actor system and the servers. Not thread-safe. */
final class NodeStorage {
  private final NodeSettings.Storage settings;
  private final NodeClock clock;

  /** Null if the directory was not free, or once the result has been taken. */
  private @Nullable CompletableFuture<Storage> recovery;

  NodeStorage(NodeSettings.Storage settings, NodeClock clock) {
    this.settings = settings;
    this.clock = clock;
  }

  static Turns turns(NodeSettings.Storage settings) {
    return new Turns(settings.directory(), HostName.own());
  }

  /**
   * An opened storage.
   *
   * @param wasHandedOver whether another node owned the directory until now
   */
  record Opened(Storage storage, boolean wasHandedOver) {}

  /** Starts to open the storage on another thread, if that needs no handover. {@link #open} or {@link #abandon} must follow. */
  void begin() {
    if (settings.mode() != Mode.NONE) {
      String name = Thread.currentThread().getName() + "-recovery";
      takeIfFree()
          .ifPresent(directory -> recovery = CompletableFuture.supplyAsync(
              () -> recover(directory), task -> new Thread(task, name).start()));
    }
  }

  /** Returns true if {@link #open} would wait for the recovery that {@link #begin} has started. */
  boolean isRecovering() {
    return recovery != null && !recovery.isDone();
  }

  private Optional<DataDirectory> takeIfFree() {
    try {
      new Reserve(settings.directory()).releaseForStart();
      if (settings.takeOver().isZero()) {
        return Optional.of(DataDirectory.take(settings.directory()));
      }
      return turns(settings).isFree() ? turns(settings).takeFree() : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // open() tries again, and reports the error
    }
  }

  /** Closes a storage that {@link #open} has not returned, because the start has failed for another reason. */
  void abandon() {
    if (recovery != null) {
      recovery.thenAccept(Storage::close).exceptionally(alreadyClosed -> null).join();
    }
  }

  /**
   * Opens the storage, or returns empty in storage mode {@code none}. Blocks while it waits for a
   * handover.
   *
   * @param address the address at which this node will serve
   * @param withheld runs if the current owner does not hand the directory over
   * @throws NodeStartException with a message that says what to do
   */
  Optional<Opened> open(Address address, Runnable withheld) {
    if (settings.mode() == Mode.NONE) {
      return Optional.empty();
    }
    CompletableFuture<Storage> begun = recovery;
    if (begun != null) {
      recovery = null;
      return Optional.of(new Opened(resultOf(begun), false));
    }
    try {
      Turns.Taken taken = settings.takeOver().isZero()
          ? new Turns.Taken(DataDirectory.take(settings.directory()), false)
          : turns(settings).take(address, settings.takeOver(), clock, withheld);
      return Optional.of(new Opened(recover(taken.directory()), taken.wasHandedOver()));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private static Storage resultOf(CompletableFuture<Storage> begun) {
    try {
      return begun.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private Storage recover(DataDirectory directory) {
    try {
      return Storage.open(
          directory,
          settings.memoryBytes(),
          settings.mode() == Mode.SYNC,
          NodeId.random(),
          clock.millis());
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private NodeStartException unusable(IOException cause) {
    return new NodeStartException(
        "cannot use the data directory " + settings.directory() + ": " + cause.getMessage(), cause);
  }
}

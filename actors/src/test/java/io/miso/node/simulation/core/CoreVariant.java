package io.miso.node.simulation.core;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Disk;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Where cores can be broken on purpose, to prove that the checkers see it. As it stands nothing is broken. */
interface CoreVariant {
  CoreVariant SOUND = new CoreVariant() {};

  /** Faults that strike. */
  default Set<FaultKind> faults() {
    return EnumSet.allOf(FaultKind.class);
  }

  /** Whether functions may end because nobody calls them. */
  default boolean leasesEnd() {
    return true;
  }

  /** Whether functions have counters in a map that are over by themselves. */
  default boolean endsFields() {
    return false;
  }

  /** Whether there are {@link WrongClocks}. */
  default boolean hasWrongClocks() {
    return false;
  }

  /** Whether a node starts from an old backup once all is quiet, and operations go on. */
  default boolean startsFromBackup() {
    return false;
  }

  /** Whether large states are read in the end on nodes that do not have them. */
  default boolean readsLargeStates() {
    return false;
  }

  /** Returns true if the run includes a {@link DatabaseWorkload}. */
  default boolean usesDatabases() {
    return false;
  }

  /** Returns true if the run includes a {@link PrimaryWorkload}. */
  default boolean hasPrimary() {
    return false;
  }

  /** Returns true if functions spread and transfer the rights of their stocks. */
  default boolean spreadsRights() {
    return false;
  }

  /** How much is added to a stock at once. */
  default long delivery() {
    return 20;
  }

  /** By what clock a node goes. */
  default NodeClock clock(NodeClock sound) {
    return sound;
  }

  /** By what settings the cores go; the checkers go by the sound ones. */
  default NodeSettings settings(NodeSettings sound) {
    return sound;
  }

  /** What a node has for a disk. */
  default Disk disk(Disk sound) {
    return sound;
  }

  /** What of copies outlives a node, and what waits for that. */
  default Durability durability(Durability sound) {
    return sound;
  }

  /** Under which ids copies write. */
  default Births births(Births sound) {
    return sound;
  }

  /** What a node knows of its heap when peers send it something. */
  default HeapRoom heap(HeapRoom sound) {
    return sound;
  }

  /** Lets a node respond to a frame before its cores see it. */
  default void responds(NodeLife life, PeerFrame frame, StreamLink link) {}

  /** What objects ask of replication. */
  default Replication replication(Replication sound) {
    return sound;
  }

  /** What objects ask of replication on a node that was started before. */
  default Replication afterRestart(Replication sound) {
    return sound;
  }

  /** What a node hears of one stream. */
  default StreamHandler streams(StreamHandler sound) {
    return sound;
  }

  /**
   * What a node hears of one stream, where that depends on what it asked.
   *
   * @param requests the number of its last request to that peer for each CRDT
   */
  default StreamHandler answers(StreamHandler sound, Map<CrdtAddress, Long> requests) {
    return sound;
  }

  /** Under which id a node comes back that lost its disk. */
  default NodeId afterLoss(NodeId before, Supplier<NodeId> fresh) {
    return fresh.get();
  }
}

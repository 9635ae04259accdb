package io.miso.redis.unsafe;

import io.miso.grpc.node.v1.UnsafeUse;
import io.miso.grpc.replication.v1.RedisFrame;
import io.miso.grpc.replication.v1.UnsafeSample;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.PrimaryCommands;
import io.miso.redis.command.Call;
import io.miso.redis.resp.Reply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares this node's sample of keys with those of its peers. Only the event loop may use it, except for {@link #findings}. */
public final class UnsafeUses {
  private static final Logger LOG = LoggerFactory.getLogger(UnsafeUses.class);

  /** A key stays in the sample for one to two periods. */
  private static final long PERIOD_SECONDS = 600;

  private static final long EXCHANGE_SECONDS = 2;
  private static final long FINDING_SECONDS = 3600;
  private static final int MAX_FINDINGS = 100;
  private static final int MAX_LOGGED = 1_000;
  private static final int MAX_HASHES = 2 * KeySample.MAX_GROUPS * KeySample.KEYS_PER_GROUP;

  private record Finding(UnsafeUse use, long seenAt) {}

  private final String nodeName;
  private final UseRecorder recorder = new UseRecorder();
  private final Map<PeerLink, Set<Long>> sent = new HashMap<>();
  private final Map<PeerLink, Set<Long>> received = new HashMap<>();
  private final Map<String, Finding> findings = new TreeMap<>();
  private final Set<String> logged = new HashSet<>();
  private KeySample previous = new KeySample();
  private volatile List<UnsafeUse> published = List.of();

  public UnsafeUses(String nodeName) {
    this.nodeName = nodeName;
  }

  /** Notes a command that has run, also within a transaction or a script. */
  public void executed(Call call, Reply reply) {
    recorder.executed(call, reply);
  }

  public List<UnsafeUse> findings() {
    return published;
  }

  /** Takes a peer's sample. */
  public void sampled(PeerLink peer, UnsafeSample sample) {
    received.put(
        peer,
        Set.copyOf(
            sample.getHashesList().subList(0, Math.min(MAX_HASHES, sample.getHashesCount()))));
  }

  /** Must run once per second. */
  public void tick(Primaries primaries, long seconds) {
    if (seconds % PERIOD_SECONDS == 0) {
      previous = recorder.rotate();
    }
    if (seconds % EXCHANGE_SECONDS != 0) {
      return;
    }
    previous.removeIf(primaries::hasPrimary);
    recorder.sample().removeIf(primaries::hasPrimary);
    Map<Long, KeySample.Use> own = new HashMap<>();
    previous.forEach(own::put);
    recorder.sample().forEach(own::put);
    exchange(primaries, own.keySet());
    received.forEach((peer, hashes) -> own.forEach((hash, use) -> {
      if (hashes.contains(hash)) {
        found(use, peer, seconds);
      }
    }));
    findings
        .values()
        .removeIf(finding -> seconds - finding.seenAt() > FINDING_SECONDS
            || primaries.hasPrimary(finding.use().getFunction()));
    published = findings.values().stream().map(Finding::use).toList();
  }

  /** Sends the sample to each peer that does not have it. */
  private void exchange(Primaries primaries, Set<Long> hashes) {
    sent.keySet().removeIf(PeerLink::isClosed);
    received.keySet().removeIf(PeerLink::isClosed);
    for (PeerLink peer : primaries.links()) {
      if (peer.isReachable()
          && peer.identity().hasRedisPort()
          && !hashes.equals(sent.getOrDefault(peer, Set.of()))) {
        sent.put(peer, hashes);
        peer.send(RedisFrame.newBuilder()
            .setUnsafe(UnsafeSample.newBuilder().addAllHashes(hashes))
            .build());
      }
    }
  }

  /** Keeps the first key of a function, so that its metric stays one series. */
  private void found(KeySample.Use use, PeerLink peer, long seconds) {
    String function = use.group().function();
    Finding known = findings.get(function);
    if (known == null && findings.size() >= MAX_FINDINGS) {
      return;
    }
    UnsafeUse finding = known == null ? describe(use, peer) : known.use();
    findings.put(function, new Finding(finding, seconds));
    if (logged.size() < MAX_LOGGED && logged.add(function)) {
      LOG.warn(
          "clients of this node and of '{}' use key '{}' of function '{}' as a {}, which is not safe without a primary. Run: {}",
          finding.getPeer(),
          finding.getKey(),
          function,
          finding.getPattern(),
          finding.getRemedy());
    }
  }

  private UnsafeUse describe(KeySample.Use use, PeerLink peer) {
    String other = peer.identity().name();
    // Both nodes suggest the same primary.
    String primary = nodeName.compareTo(other) < 0 ? nodeName : other;
    return UnsafeUse.newBuilder()
        .setFunction(use.group().function())
        .setPattern(use.group().pattern().label)
        .setKey(printable(use.key()))
        .setPeer(other)
        .setRemedy(PrimaryCommands.set(use.group().function(), primary))
        .build();
  }

  private static String printable(byte[] key) {
    StringBuilder text = new StringBuilder();
    for (byte each : key) {
      text.append(
          each >= ' ' && each <= '~' ? Character.toString(each) : "\\x%02x".formatted(each));
    }
    return text.toString();
  }
}

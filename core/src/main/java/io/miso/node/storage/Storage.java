package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.storage.v1.EarlierLife;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.Record;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.session.SessionsOnDisk;
import io.miso.node.storage.KeptLife.CopyRecords;
import io.miso.node.storage.Records.Commit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What of a node is on disk, and what is to be: pure but for its {@link Disk}. Everything that changed since the last commit comes on disk in one
 * go, with the births and time stamps that were given out for it. {@link #commit} is called by one thread at a time, all else by any.
 */
public final class Storage implements AutoCloseable {

  /** Has {@link #commit} called, unless that is due anyway; from any thread. */
  public interface Committer {

    /** Nobody waits for it. */
    void soon();

    void now();
  }

  /** How often something was written to the disk, and how long that took. */
  public record Commits(long count, long sumMs) {
    public static final Commits NONE = new Commits(0, 0);
  }

  private static final long NODE = 0;
  private static final long FUNCTIONS = 1;
  private static final long FIRST_FREE = 2;

  /** What the committer was asked for since the last commit began. */
  private static final int SOON = 1;

  private static final int NOW = 2;

  private volatile Commits commits = Commits.NONE;
  private final Disk disk;
  private final boolean strict;
  private final Object decisions = new Object();
  private final Waiters waiters = new Waiters();
  private final AtomicInteger asked = new AtomicInteger(NOW);
  private final List<KeptLife> lives = new CopyOnWriteArrayList<>();

  /** Counts what the node came to know of others, and its lives. */
  private final AtomicInteger news = new AtomicInteger();

  private volatile Committer committer = new Committer() {
    @Override
    public void soon() {}

    @Override
    public void now() {}
  };
  private volatile @Nullable String fault;
  private volatile boolean closed;
  private volatile Supplier<FunctionTable> known;
  private volatile Supplier<Map<NodeId, Integer>> absent;
  private volatile Supplier<KnownNodes> peers;

  /** Numbers that a commit wrote which failed, or did not. */
  private final Set<Long> strays = new TreeSet<>();

  private final EarlierSessions sessions;
  private volatile long version;
  private final long incarnation;
  private long next;
  private NodeRecord writtenNode;
  private int writtenNews = -1;
  private Births.Given writtenBirths;
  private long writtenStamp;
  private FunctionTable writtenFunctions;
  private final KeptNode node;
  private final List<Left> left = new ArrayList<>();

  /**
   * What is left of a life that was over, and is neither joined nor exported yet (docs/adr/0015-forgotten-nodes.md).
   *
   * @param node the id under which it was led
   */
  public record Left(NodeId node, Map<CrdtKey, Crdt<?>> states) {}

  /**
   * Reads the disk, and counts up the incarnation on it.
   *
   * @param strict whether functions are told of nothing that is not on disk
   * @param fresh the id of a node that has none
   * @param nowMs the time, since the epoch
   * @throws IOException where the disk does not tell what was written to it, or cannot be written
   */
  public Storage(Disk disk, boolean strict, NodeId fresh, long nowMs) throws IOException {
    this.disk = disk;
    this.strict = strict;
    // First: making an index takes commits, of which no session was told.
    this.version = strict ? disk.version() : 0;
    DiskContent content = DiskContent.of(disk, strict);
    this.known = content::functions;
    this.absent = () -> NodeRecords.absentHours(content.node());
    this.peers = () -> content.node().getPeers();
    this.writtenNode = content.node();
    this.writtenFunctions = content.functions();
    this.next = Math.max(FIRST_FREE, content.next());
    // Higher than that of any start before, also where an old copy of the disk was put in its
    // place.
    this.incarnation = Math.max(writtenNode.getIncarnation() + 1, nowMs / 1000);
    this.sessions = new EarlierSessions(writtenNode, version, this::toldCommit, this::knowsMore);
    writtenNode.getEarlierList().forEach(each -> addEarlier(each, content));
    NodeId id = content.isNew() ? fresh : NodeId.of(writtenNode.getNodeId());
    Births births = new Births(id, writtenNode.getBirths());
    KeptLife life =
        new KeptLife(this, id, writtenNode.getLife(), births, writtenNode.getStamp(), List.of());
    writtenBirths = births.given();
    lives.add(life);
    SavedCopies copies = new SavedCopies(new ArrayList<>(), content.aside());
    if (!copies.aside().isEmpty()) {
      life.hasAside(content.parts());
    }
    content.copies(life.number()).forEach((key, copy) -> {
      CopyRecords records = copy.records(false);
      copies
          .copies()
          .add(new SavedCrdt(
              key,
              copy.state(),
              copy.replica(),
              strict ? copy.sessions() : List.of(),
              handle -> life.loaded(handle, records)));
    });
    this.node = new KeptNode(
        id,
        incarnation,
        births,
        life,
        content.functions(),
        NodeRecords.absentHours(writtenNode),
        content.node().getPeers(),
        copies);
    commit();
  }

  private void addEarlier(EarlierLife life, DiskContent content) {
    NodeId id = NodeId.of(life.getNodeId());
    Map<CrdtKey, Crdt<?>> states = new LinkedHashMap<>();
    List<Long> numbers = new ArrayList<>();
    content.copies(life.getLife()).forEach((key, copy) -> {
      states.put(key, copy.state());
      numbers.addAll(copy.records(false).numbers());
    });
    if (states.isEmpty()) {
      return;
    }
    left.add(new Left(id, states));
    lives.add(new KeptLife(this, id, life.getLife(), new Births(id), 0, numbers));
  }

  /** What was left of earlier lives at the start; once. */
  public List<Left> takeLeft() {
    List<Left> taken = List.copyOf(left);
    left.clear();
    return taken;
  }

  /** The node goes on under another id, and holds nothing. What it held stays on disk until {@link #over}. */
  public KeptNode startOver(NodeId fresh) {
    KeptLife before = present();
    Births births = new Births(fresh);
    KeptLife life =
        new KeptLife(this, fresh, before.number() + 1, births, before.stamp(), List.of());
    lives.add(life);
    knowsMore();
    return new KeptNode(
        fresh,
        incarnation,
        births,
        life,
        FunctionTable.getDefaultInstance(),
        Map.of(),
        writtenNode.getPeers(),
        SavedCopies.none());
  }

  /** What the node held under this id is needed no more. */
  public void over(NodeId id) {
    lives.stream().filter(life -> life.node().equals(id)).forEach(KeptLife::end);
  }

  private KeptLife present() {
    return lives.get(lives.size() - 1);
  }

  /** The node as it starts. */
  public KeptNode node() {
    return node;
  }

  /** From now on somebody has {@link #commit} called. */
  public void committedBy(Committer by) {
    committer = by;
    asked.set(0);
    commitNow(false);
  }

  /** The node knows others; {@link #knowsMore} tells that this changed. */
  public void knows(Supplier<FunctionTable> others, Supplier<Map<NodeId, Integer>> absentHours) {
    known = others;
    absent = absentHours;
    news.incrementAndGet();
  }

  /** The node has met others; they are written with what changes next. */
  public void met(Supplier<KnownNodes> others) {
    peers = others;
    news.incrementAndGet();
  }

  /** Those that earlier processes began on this disk; none go on where functions are told of what is not there. */
  public SessionsOnDisk sessions() {
    return strict ? sessions : SessionsOnDisk.NONE;
  }

  /** While nothing can be written, functions may be told of more than is on disk: the next commit will have it. */
  private long toldCommit() {
    return fault == null ? version : version + 1;
  }

  /** What the node knows of others changed. */
  public void knowsMore() {
    news.incrementAndGet();
    commitSoon();
  }

  /** Whether functions are told of nothing that is not on disk. */
  public boolean isStrict() {
    return strict;
  }

  /** Something changed. */
  public void commitSoon() {
    if (asked.get() < SOON && asked.compareAndSet(0, SOON)) {
      committer.soon();
    }
  }

  /** @param endsWaiting whether the committer is to hear of it even if it was asked before: it may be waiting for callers */
  private void commitNow(boolean endsWaiting) {
    if (asked.getAndSet(NOW) != NOW || endsWaiting) {
      committer.now();
    }
  }

  void whenSaved(Runnable action) {
    waiters.whenSaved(action);
    commitNow(waiters.expectNobody());
  }

  void whenSafe(Consumer<Boolean> action) {
    if (fault == null) {
      waiters.whenOver(action);
      commitNow(waiters.expectNobody());
    } else {
      action.accept(false);
    }
  }

  void whenSafeToAnswer(Consumer<Boolean> action) {
    if (fault == null) {
      commitNow(waiters.whenOverToAnswer(action));
    } else {
      action.accept(false);
    }
  }

  /** Whether fewer callers are back than the last commit answered, and nobody else came. {@link Committer#now} is called when that changes. */
  boolean expectsMore() {
    return waiters.expectsMore();
  }

  void atOnce(Runnable decision) {
    synchronized (decisions) {
      decision.run();
    }
  }

  Optional<Refused> refusal() {
    String why = fault;
    return why == null
        ? Optional.empty()
        : Optional.of(new Refused(
            Reason.UNAVAILABLE, "", "write rejected: this node cannot write to its disk: " + why));
  }

  /** See {@link Disk#hasRecords}. */
  boolean hasRecords() {
    return disk.hasRecords();
  }

  /** See {@link Disk#record}. */
  byte @Nullable [] record(long number) {
    try {
      return disk.record(number);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (IllegalStateException e) {
      if (closed) {
        throw new NodeLeftException();
      }
      throw e;
    }
  }

  /** Under which numbers a life has something on disk. */
  List<Long> numbersOf(long life) throws IOException {
    List<Long> numbers = new ArrayList<>();
    disk.read((number, bytes) -> {
      Record record = Records.decode(number, bytes);
      if (record.hasCrdt() && record.getCrdt().getLife() == life) {
        numbers.add(number);
      }
    });
    return numbers;
  }

  /** Why the last commit failed; empty where it did not. */
  public Optional<String> fault() {
    return Optional.ofNullable(fault);
  }

  /** Since the start, as far as somebody timed them. */
  public Commits commits() {
    return commits;
  }

  /** As {@link #commit()}, and counts how long it took where there was anything to write. */
  public void commit(LongSupplier steadyMs) throws IOException {
    long beganMs = steadyMs.getAsLong();
    if (write()) {
      Commits before = commits;
      commits = new Commits(before.count() + 1, before.sumMs() + steadyMs.getAsLong() - beganMs);
    }
  }

  /**
   * Writes all that changed before this call; nothing any more once the disk is closed.
   *
   * @throws IOException where that failed; nothing may be changed until a later call succeeds
   */
  public void commit() throws IOException {
    var unused = write();
  }

  /** After the last commit: what is in memory gets entries in the index, as long as there is time, so that the next start need not read it. */
  void index(BooleanSupplier hasTime) throws IOException {
    KeptLife life = present();
    Iterator<CrdtHandle> copies = life.unindexed();
    while (!closed && hasTime.getAsBoolean() && life.indexSome(copies)) {
      commit();
    }
  }

  /** Answers whether there was anything to write. */
  private boolean write() throws IOException {
    if (closed) {
      return false;
    }
    asked.set(0);
    waiters.take();
    synchronized (decisions) {
      lives.forEach(KeptLife::take);
    }
    Commit commit = new Commit(next, strays);
    NodeRecord nodeRecord = writtenNode;
    FunctionTable functions = writtenFunctions;
    int latestNews = news.get();
    Births.Given births = writtenBirths;
    long stamp = writtenStamp;
    if (latestNews != writtenNews || !present().isAt(births, stamp)) {
      births = present().births().given();
      stamp = present().stamp();
      nodeRecord = NodeRecords.of(lives, incarnation, absent.get(), peers.get(), sessions);
      functions = known.get();
    }
    try {
      for (KeptLife life : lives) {
        life.into(commit);
      }
      if (!nodeRecord.equals(writtenNode)) {
        commit.write(NODE, Record.newBuilder().setNode(nodeRecord).build().toByteArray());
      }
      if (!functions.equals(writtenFunctions)) {
        commit.write(
            FUNCTIONS, Record.newBuilder().setFunctions(functions).build().toByteArray());
      }
      if (!commit.isEmpty()) {
        disk.commit(commit.written(), commit.removed(), commit.entries());
        version = strict ? disk.version() : 0;
      }
    } catch (IOException e) {
      fault = String.valueOf(e.getMessage());
      commit.written().keySet().stream().filter(number -> number >= next).forEach(strays::add);
      lives.forEach(KeptLife::notWritten);
      waiters.run(false);
      throw e;
    }
    fault = null;
    strays.clear();
    next = commit.nextNumber();
    writtenNode = nodeRecord;
    writtenFunctions = functions;
    writtenNews = latestNews;
    writtenBirths = births;
    writtenStamp = stamp;
    if (lives.removeAll(lives.stream().filter(KeptLife::written).toList())) {
      news.incrementAndGet();
    }
    waiters.run(true);
    return !commit.isEmpty();
  }

  /** Makes the disk's files smaller by one step, as {@link Disk#compact} has it; by the thread that commits. */
  boolean compact() throws IOException {
    return !closed && disk.compact();
  }

  @Override
  public void close() {
    closed = true;
    disk.close();
  }

  /**
   * Who goes on once a commit is over. Anybody adds; what was added before a commit begins is run after it, and who commits takes and runs, one commit after
   * the other.
   */
  static final class Waiters {
    private final Queue<Runnable> saved = new ConcurrentLinkedQueue<>();
    private final Queue<Consumer<Boolean>> over = new ConcurrentLinkedQueue<>();

    /** Those of commits that failed stand first. */
    private final Deque<Runnable> due = new ArrayDeque<>();

    private List<Consumer<Boolean>> dueInAnyCase = List.of();

    /** How many callers wait for the next commit, and for the one under way. */
    private final AtomicInteger callers = new AtomicInteger();

    private int dueCallers;

    /** How many of those that the last commit answered have not come again, as far as counting tells; below zero where more came. */
    private final AtomicInteger expected = new AtomicInteger();

    /** Runs the action after the first commit that succeeds. */
    void whenSaved(Runnable action) {
      saved.add(action);
    }

    /** Runs the action after the next commit, and tells it whether that succeeded. */
    void whenOver(Consumer<Boolean> action) {
      over.add(action);
    }

    /** The same for a caller; answers whether it is the last one that was expected. */
    boolean whenOverToAnswer(Consumer<Boolean> action) {
      over.add(action);
      callers.incrementAndGet();
      return expected.decrementAndGet() == 0;
    }

    /** Answers whether anybody was. */
    boolean expectNobody() {
      return expected.getAndSet(0) > 0;
    }

    boolean expectsMore() {
      return expected.get() > 0;
    }

    /** A commit begins. */
    void take() {
      dueCallers = callers.getAndSet(0);
      for (Runnable action = saved.poll(); action != null; action = saved.poll()) {
        due.add(action);
      }
      dueInAnyCase = new ArrayList<>();
      for (Consumer<Boolean> action = over.poll(); action != null; action = over.poll()) {
        dueInAnyCase.add(action);
      }
    }

    /** The commit is over. */
    void run(boolean succeeded) {
      expected.set(dueCallers);
      dueInAnyCase.forEach(action -> action.accept(succeeded));
      dueInAnyCase = List.of();
      while (succeeded && !due.isEmpty()) {
        due.remove().run();
      }
    }
  }
}

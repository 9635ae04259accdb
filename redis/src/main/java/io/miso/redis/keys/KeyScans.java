package io.miso.redis.keys;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Call;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.KeySpec;
import io.miso.redis.command.Sampling;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.context.MovableState;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The commands that list the keys of a database. */
final class KeyScans implements MovableState {

  /** Each page makes a transaction start again, so a script or {@code MULTI} gets pages of at least this size. */
  private static final int MIN_NESTED_PAGE = 1000;

  /** {@code RANDOMKEY} chooses among all keys of a database up to this size, and otherwise within a page of this size. */
  private static final int RANDOM_PAGE = 500;

  /** The number of functions whose cursors are kept, and of databases whose position for {@code RANDOMKEY} is kept. */
  private static final int MAX_TABLES = 256;

  private static final long MAX_CURSOR_BYTES = Runtime.getRuntime().maxMemory() / 64;
  private static final long MAX_MOVED_BYTES = 1 << 20;

  private final Recent<String, ScanCursors> cursors = new Recent<>(MAX_TABLES);
  private final Recent<ObjectKey, String> randomPages = new Recent<>(MAX_TABLES);

  void register(CommandTable.Group group) {
    group.read("keys", 2, KeySpec.NONE, KeyScans::keys, "Returns all keys that match a pattern.");
    group.read(
        "scan",
        -2,
        KeySpec.NONE,
        this::scan,
        "Returns one page of the keys. A cursor is valid only on the node that returned it.");
    group.read("randomkey", 1, KeySpec.NONE, this::randomKey, "Returns a random key.");
  }

  private static Reply keys(Call call) {
    Glob pattern = Glob.of(call.arg(1));
    return new Reply.Array(call.db().keys().stream()
        .map(Key::bytes)
        .filter(pattern::matches)
        .map(Reply::bulk)
        .toList());
  }

  private Reply scan(Call call) {
    ScanOptions options = ScanOptions.parse(call);
    RedisType type = options.type() == null ? null : type(options.type());
    Database db = call.db();
    int count = call.isNested() ? Math.max(options.count(), MIN_NESTED_PAGE) : options.count();
    if (options.cursor() == 0 && db.size() <= count) {
      return ScanOptions.reply(0, all(db, options, type));
    }
    ScanCursors known = cursorsOf(db.object().function());
    NamePage page =
        page(db, options, options.cursor() == 0 ? "" : known.position(options.cursor()), count);
    List<Reply> keys = page.crdts().stream()
        .filter(crdt -> type == null || RedisType.of(crdt.type()) == type)
        .map(crdt -> new Key(crdt.name()).bytes())
        .filter(options::matches)
        .map(Reply::bulk)
        .toList();
    // A script needs its next cursor before the commit. If the run is discarded, that cursor is
    // merely unused.
    known.markUsed(options.cursor());
    long next = page.next().map(known::add).orElse(0L);
    ScanCursors.trim(cursors.values(), MAX_CURSOR_BYTES);
    return ScanOptions.reply(next, keys);
  }

  private static RedisType type(String label) {
    return Arrays.stream(RedisType.values())
        .filter(type -> type.label().equals(label))
        .findAny()
        .orElseThrow(() -> new RedisException("ERR unknown type name '" + label + "'"));
  }

  private static List<Reply> all(Database db, ScanOptions options, @Nullable RedisType type) {
    List<Key> keys =
        db.keys().stream().filter(key -> options.matches(key.bytes())).toList();
    if (type != null) {
      db.prepare(keys);
    }
    return keys.stream()
        .filter(key -> type == null || hasType(db.find(key), type))
        .map(key -> Reply.bulk(key.bytes()))
        .toList();
  }

  private static boolean hasType(@Nullable Crdt<?> state, RedisType type) {
    return state != null && RedisType.of(state.type()) == type;
  }

  /** Returns the next names that start like the pattern. */
  private static NamePage page(Database db, ScanOptions options, String after, int count) {
    Glob pattern = options.pattern();
    List<CrdtKey> found = new ArrayList<>();
    for (String prefix : pattern == null ? List.of("") : Key.namePrefixes(pattern.prefix())) {
      NamePage page = db.page(prefix, after, count);
      found.addAll(page.crdts());
      if (page.next().isPresent()) {
        return new NamePage(found, page.next());
      }
    }
    return new NamePage(found, Optional.empty());
  }

  @Override
  public void export(FunctionState.Builder state) {
    ScanCursors known = cursors.get(state.getFunction());
    if (known != null) {
      state.putAllCursors(known.newest(MAX_MOVED_BYTES));
    }
  }

  @Override
  public void restore(FunctionState state) {
    state.getCursorsMap().forEach(cursorsOf(state.getFunction())::adopt);
    ScanCursors.trim(cursors.values(), MAX_CURSOR_BYTES);
  }

  private ScanCursors cursorsOf(String function) {
    ScanCursors known = cursors.get(function);
    if (known == null) {
      known = new ScanCursors();
      cursors.put(function, known);
    }
    return known;
  }

  private Reply randomKey(Call call) {
    Database db = call.db();
    List<Key> keys = db.size() <= RANDOM_PAGE ? List.of() : nextRandomPage(call);
    if (keys.isEmpty()) {
      keys = db.keys();
    }
    return keys.isEmpty()
        ? Reply.NULL
        : Reply.bulk(keys.get(Sampling.index(keys.size())).bytes());
  }

  /** Returns the page after the one that the previous call used, so that successive calls cover the whole database. */
  private List<Key> nextRandomPage(Call call) {
    Database db = call.db();
    ObjectKey object = db.object();
    NamePage page =
        db.page("", Objects.requireNonNullElse(randomPages.get(object), ""), RANDOM_PAGE);
    if (page.crdts().isEmpty()) {
      page = db.page("", "", RANDOM_PAGE);
    }
    String next = page.next().orElse("");
    call.afterCommit(() -> randomPages.put(object, next));
    List<Key> keys = page.crdts().stream().map(crdt -> new Key(crdt.name())).toList();
    if (!call.isNested()) {
      return keys;
    }
    // A page does not show this transaction's deletions.
    db.prepare(keys);
    return keys.stream().filter(db::exists).toList();
  }
}

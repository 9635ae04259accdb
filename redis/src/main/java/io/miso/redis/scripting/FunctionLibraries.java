package io.miso.redis.scripting;

import io.miso.redis.command.Call;
import io.miso.redis.command.DiscardedException;
import io.miso.redis.hashes.HashValue;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.Meter;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The libraries of one MISO function. Their sources are a hash in {@link Call#libraries}, so they are stored, replicated and rolled back like other
 * data. This class caches their loaded form, and compares it with that hash before each use.
 */
final class FunctionLibraries {

  private static final Logger LOG = LoggerFactory.getLogger(FunctionLibraries.class);
  private static final Key SOURCES = new Key("libraries");

  /** The memory is measured again once calls may have added this much, or a quarter. */
  private static final long MIN_MEASURED_GROWTH = 1 << 20;

  private final ScriptLimits limits;
  private final Map<String, Library> loaded = new TreeMap<>();

  /** The libraries that {@link #add} has loaded, but not stored yet. */
  private final Map<String, Library> candidates = new TreeMap<>();

  private final Map<String, Library.Export> functions = new HashMap<>();
  private @Nullable LibraryLoader loader;

  /** The state of the hash that {@link #loaded} matches, if {@link #isCurrent}. */
  private @Nullable Object source;

  private boolean isCurrent;
  private long bytes;

  FunctionLibraries(ScriptLimits limits) {
    this.limits = limits;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the libraries in the order of their names. */
  Collection<Library> all(Call call) {
    refresh(call);
    return loaded();
  }

  /** Returns the libraries as of their last use, without reading the database. */
  Collection<Library> loaded() {
    return Collections.unmodifiableCollection(loaded.values());
  }

  /** Returns the function with a lower-case name, or null. */
  Library.@Nullable Export find(Call call, String name) {
    refresh(call);
    return functions.get(name);
  }

  Reply invoke(ScriptRun run, Library.Export function) {
    Reply reply;
    boolean fits;
    try {
      reply = loader().sandbox.invoke(run, function);
    } finally {
      fits =
          bytes + Math.max(bytes / 4, MIN_MEASURED_GROWTH) > meter().estimatedBytes() || measure();
      if (!fits) {
        loaded.clear();
        functions.clear();
        isCurrent = false;
        measure();
      }
    }
    if (!fits) {
      throw DiscardedException.of(
          run.call, tooLarge() + "; the call was discarded, and their local variables were reset");
    }
    return reply;
  }

  /** Loads and stores libraries, either all or none. Returns their names. */
  List<String> add(Call call, List<String> sources, RestorePolicy policy) {
    refresh(call);
    try {
      Runnable deadline = deadline();
      for (String code : sources) {
        deadline.run();
        String name = Library.nameOf(code);
        if (candidates.containsKey(name)
            || (policy == RestorePolicy.APPEND && loaded.containsKey(name))) {
          boolean isRestore = call.command().name().endsWith("restore");
          throw new RedisException(
              "ERR Library " + (isRestore ? name : "'" + name + "'") + " already exists");
        }
        candidates.put(name, loader().load(name, code, ScriptLimits.LOAD_TIME));
      }
      validateCandidates(policy);
      store(call, policy);
      return List.copyOf(candidates.keySet());
    } finally {
      candidates.clear();
    }
  }

  private void validateCandidates(RestorePolicy policy) {
    Map<String, Library> result = new TreeMap<>(policy == RestorePolicy.FLUSH ? Map.of() : loaded);
    result.keySet().removeAll(candidates.keySet());
    Set<String> taken = new HashSet<>();
    result
        .values()
        .forEach(library -> library.functions().forEach(function -> taken.add(function.key())));
    for (Library library : candidates.values()) {
      for (Library.Export function : library.functions()) {
        if (!taken.add(function.key())) {
          throw new RedisException("ERR Function " + function.name() + " already exists");
        }
      }
    }
    if (meter().reachableBytes() > limits.retainedBytes()) {
      throw new RedisException("ERR " + tooLarge());
    }
  }

  private void store(Call call, RestorePolicy policy) {
    if (policy == RestorePolicy.FLUSH) {
      flush(call);
    }
    HashValue hash = sources(call);
    candidates.forEach(
        (name, library) -> hash.put(Lua.bytes(name), Values.of(Lua.bytes(library.source()))));
    loaded.putAll(candidates);
    isCurrent = false;
    refresh(call);
  }

  /** Deletes a library. Returns false if there is none with the name. */
  static boolean delete(Call call, byte[] name) {
    return sources(call).remove(name);
  }

  static void flush(Call call) {
    call.libraries().delete(SOURCES);
  }

  private static HashValue sources(Call call) {
    return HashValue.of(call.libraries(), SOURCES);
  }

  private void refresh(Call call) {
    Object state = call.libraries().find(SOURCES);
    if (isCurrent && Objects.equals(state, source)) {
      return;
    }
    isCurrent = false;
    functions.clear();
    Map<String, String> stored = new TreeMap<>();
    sources(call)
        .entries()
        .forEach(entry -> stored.put(
            Lua.string(Values.bytes(entry.key())), Lua.string(Values.bytes(entry.value()))));
    loaded.values().removeIf(library -> !library.source().equals(stored.get(library.name())));
    Runnable deadline = deadline();
    stored.forEach((name, code) -> {
      if (!loaded.containsKey(name)) {
        deadline.run();
        loaded.put(name, loadStored(call, name, code));
      }
    });
    // Libraries from different nodes can define the same function. The first library in the order
    // of names wins.
    loaded
        .values()
        .forEach(library -> library
            .functions()
            .forEach(function -> functions.putIfAbsent(function.key(), function)));
    measure();
    source = state;
    isCurrent = true;
  }

  /** Loads a library that another node or an earlier process has accepted. If that fails, the library has no functions on this node. */
  private Library loadStored(Call call, String name, String code) {
    try {
      return loader().load(name, code, ScriptLimits.RUN_TIME);
    } catch (RedisException e) {
      LOG.warn(
          "cannot load a stored Lua library of the function {}: {}",
          call.client().function(),
          e.getMessage());
      return new Library(name, code, List.of());
    }
  }

  /** Returns a check that fails once a series of loads has used the time limit of a script. */
  private Runnable deadline() {
    long start = limits.nanoTime().getAsLong();
    return () -> {
      if (limits.nanoTime().getAsLong() - start > ScriptLimits.RUN_TIME.toNanos()) {
        throw new RedisException("TRYAGAIN loading the libraries has reached the time limit");
      }
    };
  }

  /** Measures the memory of the libraries, and returns true if it is within the limit. */
  private boolean measure() {
    bytes = loader == null ? 0 : meter().reachableBytes();
    return bytes <= limits.retainedBytes();
  }

  private String tooLarge() {
    return "the libraries need more than " + limits.retainedBytes() + " bytes of memory";
  }

  private Meter meter() {
    return loader().sandbox.vm.meter();
  }

  private LibraryLoader loader() {
    if (loader == null) {
      LibraryLoader created = new LibraryLoader(limits);
      created.sandbox.vm.setRoots(() -> Stream.concat(
          created.roots(),
          Stream.concat(loaded.values().stream(), candidates.values().stream())
              .flatMap(Library::roots)));
      loader = created;
    }
    return loader;
  }
}

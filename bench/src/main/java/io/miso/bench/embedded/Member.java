package io.miso.bench.embedded;

import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.load.CallerThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** One of the two JVMs of a {@link UsersRun}. It reads a {@link Command} from each line of its input, and responds with a number. */
public final class Member {
  static final String READY = "member is ready";
  static final int MEMBERS = 2;

  /** The response to {@link Command#DIGEST} if a user is missing. */
  static final long INCOMPLETE = -1;

  private static final int THREADS = 4;
  private static final int OPERATIONS_PER_WRITE = 5;
  private static final String PADDING = "x".repeat(290);

  enum Command {
    HAS_PEER,
    CREATE_USERS,
    START_LOAD,
    OPERATIONS,
    EMPTY_READS,
    HEAP_BYTES,
    STOP_LOAD,
    DIGEST
  }

  private final Profiles profiles;
  private final int index;
  private final int users;
  private final LongAdder operations = new LongAdder();
  private final LongAdder emptyReads = new LongAdder();
  private @Nullable CallerThreads<Long> callers;
  private volatile boolean isStopped;

  private Member(Profiles profiles, int index, int users) {
    this.profiles = profiles;
    this.index = index;
    this.users = users;
  }

  /** Takes the store, this member's port, the first member's port, and the number of users. */
  public static void main(String[] args)
      throws IOException, ExecutionException, InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace(System.err);
      Runtime.getRuntime().halt(1);
    });
    int port = Integer.parseInt(args[1]);
    int seedPort = Integer.parseInt(args[2]);
    Member member = new Member(
        Store.valueOf(args[0]).start(port, seedPort),
        port == seedPort ? 0 : 1,
        Integer.parseInt(args[3]));
    System.out.println(READY);
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      System.out.println(member.run(Command.valueOf(line)));
    }
    System.exit(0);
  }

  private long run(Command command) throws ExecutionException, InterruptedException {
    return switch (command) {
      case HAS_PEER -> profiles.hasPeer() ? 1 : 0;
      case CREATE_USERS -> createUsers();
      case START_LOAD -> startLoad();
      case OPERATIONS -> operations.sum();
      case EMPTY_READS -> emptyReads.sum();
      case HEAP_BYTES -> LocalNodes.heapBytes();
      case STOP_LOAD -> stopLoad();
      case DIGEST -> digest();
    };
  }

  /** Writes this member's share of the users, and returns the nanoseconds that it took. */
  private long createUsers() {
    long began = System.nanoTime();
    for (int user = index; user < users; user += MEMBERS) {
      profiles.put(id(user), PADDING + user);
    }
    return System.nanoTime() - began;
  }

  private long startLoad() {
    callers = CallerThreads.start(THREADS, caller -> load());
    return operations.sum();
  }

  private long load() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    while (!isStopped) {
      String user = id(random.nextInt(users));
      if (random.nextInt(OPERATIONS_PER_WRITE) == 0) {
        profiles.put(user, PADDING + random.nextInt());
      } else if (profiles.get(user) == null) {
        emptyReads.increment();
      }
      operations.increment();
    }
    return operations.sum();
  }

  private long stopLoad() throws ExecutionException, InterruptedException {
    isStopped = true;
    var unused = Objects.requireNonNull(callers, "the load has not started").await();
    return operations.sum();
  }

  private long digest() {
    long digest = 0;
    for (int user = 0; user < users; user++) {
      String profile = profiles.get(id(user));
      if (profile == null) {
        return INCOMPLETE;
      }
      digest = 31 * digest + profile.hashCode();
    }
    return digest & Long.MAX_VALUE;
  }

  private static String id(int user) {
    return "user/" + user;
  }
}

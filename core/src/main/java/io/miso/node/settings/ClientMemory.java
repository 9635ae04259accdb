package io.miso.node.settings;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The node-wide budget for the heap that clients hold, such as buffers, watches and requests in flight. Each kind of memory has an {@link Account}.
 *
 * <p>The budget is a reserve that fits above the heap limit, plus half of the heap that the data leaves free below that limit. It is unlimited until
 * the heap has been measured. Thread-safe. Accounts share no counter, so they do not contend with each other.
 */
public final class ClientMemory {

  /** Explains a refusal, and says what to do. */
  public static final String EXHAUSTED =
      "the node's clients hold all the memory that its data leaves them; retry later, delete data, or raise the node's -Xmx";

  private static final int SHARE_OF_RESERVE = 8;

  /** Each account can hold this fraction of the heap whatever the others hold, so that small clients are always served. */
  private static final int GUARANTEED_SHARE = 128;

  /** The result of {@link Account#take}. */
  public enum Outcome {
    TAKEN,
    OWNER_LIMIT,
    ACCOUNT_LIMIT,
    NODE_LIMIT
  }

  private record Budget(
      long bytes, boolean isHeapFull, @Nullable Runnable collector) {}

  private final long reserveBytes;
  private final long guaranteedBytes;
  private final List<Account> accounts = new CopyOnWriteArrayList<>();
  private volatile Budget budget = new Budget(Long.MAX_VALUE, false, null);

  /** Creates a budget for the heap of this process. */
  public ClientMemory() {
    this(Runtime.getRuntime().maxMemory());
  }

  ClientMemory(long heapBytes) {
    this.reserveBytes = heapBytes / SHARE_OF_RESERVE;
    this.guaranteedBytes = heapBytes / GUARANTEED_SHARE;
  }

  /** Opens an account with its own limit. It exists as long as the node. */
  public Account open(long maxBytes) {
    return open(maxBytes, maxBytes);
  }

  /** Opens an account of which one function with a token can hold only a part. */
  public Account open(long maxBytes, long maxBytesPerOwner) {
    Account account = new Account(maxBytes, new Shares(maxBytesPerOwner));
    accounts.add(account);
    return account;
  }

  /**
   * Adapts the budget to a measurement of a heap that is not full.
   *
   * @param freeBytes the heap limit less the usage, which includes the clients' memory and garbage; may be negative
   * @param collector collects the garbage and measures again, and runs before a refusal; null if there is too little garbage
   */
  public void measured(long freeBytes, @Nullable Runnable collector) {
    budget = new Budget(reserveBytes + Math.max(0, freeBytes + heldBytes()) / 2, false, collector);
  }

  /** Lowers the budget to the reserve. */
  public void measuredFull() {
    budget = new Budget(reserveBytes, true, null);
  }

  public boolean isHeapFull() {
    return budget.isHeapFull();
  }

  /** Returns how many of the wanted bytes one running command may use. Such memory needs no account, because the command frees it before it returns. */
  public long available(long wantedBytes) {
    return available(wantedBytes, 0);
  }

  /** Like {@link #available(long)}, for a limit that the command will rarely reach. It is not worth a garbage collection. */
  public long limitFor(long wantedBytes) {
    return Math.min(wantedBytes, allowance(0));
  }

  private long available(long wantedBytes, long ownBytes) {
    if (wantedBytes <= guaranteedBytes) {
      return wantedBytes;
    }
    Runnable collector = budget.collector();
    if (collector != null && allowance(ownBytes) < wantedBytes) {
      collector.run();
    }
    return Math.min(wantedBytes, allowance(ownBytes));
  }

  /** Returns three quarters of the bytes that the other accounts leave, so that one kind of client cannot displace all others. */
  private long allowance(long ownBytes) {
    long othersBytes = Math.max(0, heldBytes() - ownBytes);
    return Math.max(guaranteedBytes, (budget.bytes() - othersBytes) / 4 * 3);
  }

  private long heldBytes() {
    long sum = 0;
    for (Account account : accounts) {
      sum += account.bytes();
    }
    return sum;
  }

  /** One kind of memory. Its user either reserves with {@link #take}, or counts with {@link #add} and frees memory while the account {@link #isExceeded}. */
  public final class Account {
    private final long maxBytes;
    private final Shares owners;
    private final AtomicLong held = new AtomicLong();

    private Account(long maxBytes, Shares owners) {
      this.maxBytes = maxBytes;
      this.owners = owners;
    }

    /**
     * Reserves bytes, or returns the limit that they would exceed and reserves nothing.
     *
     * @param owner the function in the client's token; empty if there is none
     */
    public Outcome take(String owner, long bytes) {
      if (!owners.take(owner, bytes)) {
        return Outcome.OWNER_LIMIT;
      }
      // Counting first keeps two accounts from taking the same free bytes.
      long total = held.addAndGet(bytes);
      if (total <= maxBytes && available(total, total) == total) {
        return Outcome.TAKEN;
      }
      give(owner, bytes);
      return total > maxBytes ? Outcome.ACCOUNT_LIMIT : Outcome.NODE_LIMIT;
    }

    /** Releases bytes that {@link #take} has reserved. */
    public void give(String owner, long bytes) {
      held.addAndGet(-bytes);
      owners.give(owner, bytes);
    }

    /** Counts bytes without a check. A negative number releases them. */
    public void add(long bytes) {
      held.addAndGet(bytes);
    }

    /** Returns true if further bytes would fit into both the account's limit and the node's budget. */
    public boolean hasRoomFor(long moreBytes) {
      long own = bytes();
      long total = own + moreBytes;
      return total <= maxBytes && available(total, own) == total;
    }

    public boolean isExceeded() {
      return !hasRoomFor(0);
    }

    public long bytes() {
      return held.get();
    }

    public long maxBytes() {
      return maxBytes;
    }

    public long maxBytesPerOwner() {
      return owners.most();
    }
  }
}

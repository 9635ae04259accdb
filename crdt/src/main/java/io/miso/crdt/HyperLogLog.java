package io.miso.crdt;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A sketch that estimates the number of distinct elements, with the same parameters and results as Redis's. Additions unite. {@link #clear} removes
 * the additions that it has seen; a concurrent addition survives if it raised a register on its replica.
 *
 * <p>The key of a cell is the number of a {@link RegisterBlock}. Each replica contributes the registers that it has raised, and the value of a register
 * is the maximum over all replicas.
 */
public final class HyperLogLog extends CellCrdt<HyperLogLog> {

  /** The number of registers. */
  public static final int REGISTERS = 1 << SketchMath.INDEX_BITS;

  /** The largest value of a register. */
  public static final int MAX_VALUE = RegisterBlock.MAX_VALUE;

  private static final int BLOCKS = REGISTERS / RegisterBlock.SIZE;

  private static final HyperLogLog EMPTY = new HyperLogLog(
      Cells.empty(CellLayout.BY_KEY), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  /** Threads that race compute the same count. */
  private @Nullable Long count;

  private HyperLogLog(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static HyperLogLog empty() {
    return EMPTY;
  }

  /** Returns the estimate for registers such as those of {@link #registers}. */
  public static long estimate(byte[] registers) {
    return SketchMath.estimate(requireValid(registers));
  }

  /** Returns the estimated number of distinct elements. Only the first call on a state computes it. */
  public long count() {
    Long known = count;
    if (known == null) {
      known = SketchMath.estimate(registers());
      count = known;
    }
    return known;
  }

  /** Returns a new array with the values of all registers. */
  public byte[] registers() {
    byte[] registers = new byte[REGISTERS];
    for (Slot slot : store().slots()) {
      int block = (int) ((Value.Whole) slot.name()).value();
      System.arraycopy(
          RegisterBlock.values(slot), 0, registers, block * RegisterBlock.SIZE, RegisterBlock.SIZE);
    }
    return registers;
  }

  int register(int index) {
    return RegisterBlock.values(slot(index / RegisterBlock.SIZE))[index % RegisterBlock.SIZE];
  }

  private @Nullable Slot slot(int block) {
    return store().slot(Value.of(block));
  }

  /** Returns true if adding an element would change nothing. */
  public boolean covers(byte[] element) {
    long hash = SketchMath.hash(element);
    return register(SketchMath.index(hash)) >= SketchMath.value(hash);
  }

  /** Adds elements. The delta has only the blocks of registers that change. */
  public Mutation<HyperLogLog> add(ReplicaId replica, List<byte[]> elements) {
    Map<Integer, byte[]> blocks = new TreeMap<>();
    for (byte[] element : elements) {
      long hash = SketchMath.hash(element);
      want(blocks, SketchMath.index(hash), SketchMath.value(hash));
    }
    return raiseAll(replica, blocks);
  }

  Mutation<HyperLogLog> raise(ReplicaId replica, int index, int value) {
    Map<Integer, byte[]> blocks = new TreeMap<>();
    want(blocks, index, value);
    return raiseAll(replica, blocks);
  }

  private static void want(Map<Integer, byte[]> blocks, int index, int value) {
    byte[] wanted =
        blocks.computeIfAbsent(index / RegisterBlock.SIZE, block -> new byte[RegisterBlock.SIZE]);
    int offset = index % RegisterBlock.SIZE;
    wanted[offset] = (byte) Math.max(wanted[offset], value);
  }

  private Mutation<HyperLogLog> raiseAll(ReplicaId replica, Map<Integer, byte[]> blocks) {
    CellEdit<HyperLogLog> edit = edit(replica);
    blocks.forEach((block, wanted) -> raiseBlock(edit, block, wanted));
    return edit.finish();
  }

  /**
   * Raises each register to at least the given value. The sketch is live afterwards, even if all values are 0.
   *
   * @throws IllegalArgumentException unless there are {@link #REGISTERS} values from 0 to {@link #MAX_VALUE}
   */
  public Mutation<HyperLogLog> merge(ReplicaId replica, byte[] registers) {
    requireValid(registers);
    CellEdit<HyperLogLog> edit = edit(replica);
    boolean hasContent = isLive();
    for (int block = 0; block < BLOCKS; block++) {
      int start = block * RegisterBlock.SIZE;
      hasContent |=
          raiseBlock(edit, block, Arrays.copyOfRange(registers, start, start + RegisterBlock.SIZE));
    }
    if (!hasContent) {
      edit.contribute(Value.of(0), total -> RegisterBlock.EMPTY);
    }
    return edit.finish();
  }

  /** Returns true if a register of the block was lower than wanted. */
  private boolean raiseBlock(CellEdit<HyperLogLog> edit, int block, byte[] wanted) {
    byte[] current = RegisterBlock.values(slot(block));
    for (int i = 0; i < wanted.length; i++) {
      if (wanted[i] > current[i]) {
        edit.contribute(Value.of(block), total -> RegisterBlock.raised(total, current, wanted));
        return true;
      }
    }
    return false;
  }

  private static byte[] requireValid(byte[] registers) {
    int bits = 0;
    for (byte value : registers) {
      bits |= value;
    }
    if (registers.length != REGISTERS || (bits & ~MAX_VALUE) != 0) {
      throw new IllegalArgumentException(
          "a sketch must have " + REGISTERS + " registers with values from 0 to " + MAX_VALUE);
    }
    return registers;
  }

  @Override
  public int size() {
    return isLive() ? 1 : 0;
  }

  @Override
  boolean accepts(Cell cell) {
    return cell.kind() != Cell.Kind.ASSIGNMENT
        && cell.key() instanceof Value.Whole block
        && block.value() >= 0
        && block.value() < BLOCKS
        && RegisterBlock.isValid(cell.value());
  }

  @Override
  public CrdtType type() {
    return CrdtType.HYPER_LOG_LOG;
  }

  @Override
  HyperLogLog self() {
    return this;
  }

  @Override
  HyperLogLog create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new HyperLogLog(store, context, deadlines, times);
  }
}

package io.miso.node.engine.table;

import java.util.ArrayList;
import java.util.List;

/** Keeps copies on a disk that is written by the test. */
public class WrittenDisk implements Durability {
  private final List<QueuedChange> open = new ArrayList<>();
  private int closedCommits;

  @Override
  public boolean keeps() {
    return true;
  }

  @Override
  public void changed(QueuedChange change) {
    int number = closedCommits;
    change.assignTo(() -> number == closedCommits);
    open.add(change);
  }

  /** Closes the open commit, and returns its changes. */
  public List<QueuedChange> closeCommit() {
    List<QueuedChange> closed = List.copyOf(open);
    open.clear();
    closedCommits++;
    return closed;
  }

  @Override
  public void dropped(CrdtHandle handle) {}

  @Override
  public void whenSaved(Runnable action) {}

  @Override
  public long reserve(long stamp) {
    return stamp;
  }
}

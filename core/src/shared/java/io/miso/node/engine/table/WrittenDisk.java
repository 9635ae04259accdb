package io.miso.node.engine.table;

/** Keeps copies on a disk that is written by the test. */
public class WrittenDisk implements Durability {
  @Override
  public boolean keeps() {
    return true;
  }

  @Override
  public void changed(CrdtHandle handle) {}

  @Override
  public void dropped(CrdtHandle handle) {}

  @Override
  public void whenSaved(Runnable action) {}

  @Override
  public long reserve(long stamp) {
    return stamp;
  }
}

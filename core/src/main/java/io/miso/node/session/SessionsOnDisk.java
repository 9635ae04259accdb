package io.miso.node.session;

import java.util.function.LongSupplier;

/**
 * Decides which sessions of an earlier process can resume: those whose clients have seen nothing
 * that this disk lacks. Thread-safe.
 */
public interface SessionsOnDisk {

  /** For a node that cannot guarantee that sessions survive the process. */
  SessionsOnDisk NONE = new SessionsOnDisk() {
    @Override
    public LongSupplier commit() {
      return () -> 0;
    }

    @Override
    public boolean goOn(long incarnation, long commit) {
      return false;
    }

    @Override
    public void areOver(long commit) {}

    @Override
    public boolean endEarlier() {
      return false;
    }
  };

  /**
   * Returns a supplier of the commit that covers everything sent to clients so far, or of 0 if
   * there is none.
   */
  LongSupplier commit();

  /**
   * Returns true if a session can resume.
   *
   * @param incarnation the incarnation of the node that started or last resumed it
   * @param commit the last commit that its client received
   */
  boolean goOn(long incarnation, long commit);

  /**
   * Notes that sessions of this process that received no later commit may have ended. Their records
   * are deleted after this call.
   */
  void areOver(long commit);

  /**
   * Stops sessions of earlier processes from resuming. Returns true if any could still have
   * resumed.
   */
  boolean endEarlier();
}

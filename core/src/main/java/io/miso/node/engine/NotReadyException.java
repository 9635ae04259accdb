package io.miso.node.engine;

/** Ends a run of a {@link DatabaseTransaction} that needs data from disk or from peers. See {@link DatabaseTransaction#retryWhenReady}. */
public final class NotReadyException extends RuntimeException {

  private static final long serialVersionUID = 1;

  NotReadyException() {
    super("the transaction has to wait for data", null, false, false);
  }
}

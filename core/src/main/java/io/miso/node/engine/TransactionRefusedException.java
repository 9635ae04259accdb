package io.miso.node.engine;

import io.miso.node.operation.Outcome.Refused;

/** Signals that the node refused a step of a {@link DatabaseTransaction}, for example because of a limit. The step changed nothing. */
public final class TransactionRefusedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final transient Refused refused;

  TransactionRefusedException(Refused refused) {
    super(refused.message(), null, false, false);
    this.refused = refused;
  }

  public Refused refused() {
    return refused;
  }
}

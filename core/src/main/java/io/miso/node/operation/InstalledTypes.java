package io.miso.node.operation;

import java.util.ServiceLoader;

/** Holds the node's {@link Evaluator} in a constant, so that the JIT compiler can inline calls to it. */
final class InstalledTypes {

  static final Evaluator EVALUATOR = ServiceLoader.load(
          Evaluator.class, Evaluator.class.getClassLoader())
      .findFirst()
      .orElseThrow(() -> new IllegalStateException(
          "cannot find the data types: META-INF/services/" + Evaluator.class.getName()
              + " is not on the class path. Keep the service files if you repackage miso-core."));

  private InstalledTypes() {}
}

package io.miso.sdk.contract;

import io.miso.sdk.Miso;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.proxy.BoundMiso;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/** Makes a node ignore the variants of elements, as release 0.5 does. */
final class WithoutVariants {
  private WithoutVariants() {}

  static Miso over(Miso miso) {
    return over(miso, op -> {});
  }

  static Miso over(Miso miso, Consumer<Op> observer) {
    return ((BoundMiso) miso).over(binding -> (Binding) Proxy.newProxyInstance(
        Binding.class.getClassLoader(),
        new Class<?>[] {Binding.class},
        (proxy, method, arguments) -> {
          if (method.getName().equals("perform")) {
            arguments[1] = stripped((Op) arguments[1]);
            observer.accept((Op) arguments[1]);
          }
          return method.getName().equals("findsVariants")
              ? false
              : method.invoke(binding, arguments);
        }));
  }

  private static Op stripped(Op op) {
    if (op instanceof Op.Read read && read.what() instanceof Op.What.Contains contains) {
      return new Op.Read(read.path(), new Op.What.Contains(contains.element()));
    }
    if (op instanceof Op.AddElement add) {
      return new Op.AddElement(add.element());
    }
    return op instanceof Op.AddNewElement add ? new Op.AddNewElement(add.element()) : op;
  }
}

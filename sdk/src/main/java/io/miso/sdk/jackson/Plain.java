package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonValue;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.PlainValues;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts Jackson's untyped Java values to elements, independently of the Jackson version. */
final class Plain {

  private Plain() {}

  /** A mix-in that makes either Jackson version write bytes as binary data. */
  interface Binary {
    @JsonValue
    byte[] toArray();
  }

  /** An error in a component of a value. Each enclosing level prepends its part of the path. */
  private static final class Fault extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final String reason;

    Fault(String reason) {
      this("", reason, null);
    }

    private Fault(String path, String reason, @Nullable Fault cause) {
      super(reason, cause, false, false);
      this.path = path;
      this.reason = reason;
    }

    Fault inside(String part) {
      return new Fault(part + path, reason, this);
    }
  }

  /** Returns the exception for an invalid value, with the path of the invalid component. */
  static MisoException invalid(String path, String reason, @Nullable Throwable cause) {
    return new MisoException.InvalidRequest("value", "value" + path + ": " + reason, cause);
  }

  static MisoException wrongType(
      Element element, String type, String reason, @Nullable Throwable cause) {
    return new MisoException.WrongType(
        "cannot convert the stored " + element.kind().label() + " to " + type + ": " + reason,
        cause);
  }

  /** Converts Jackson's output to an element. */
  static Element element(@Nullable Object written) {
    try {
      Object plain = plain(written);
      if (plain == null) {
        throw new Fault("null is allowed only inside an array or an object");
      }
      return PlainValues.element(plain);
    } catch (Fault fault) {
      throw invalid(fault.path, fault.reason, null);
    }
  }

  private static @Nullable Object plain(@Nullable Object written) {
    if (written == null || written instanceof String || written instanceof Boolean) {
      return written;
    }
    if (written instanceof Number number) {
      return number(number);
    }
    if (written instanceof byte[] bytes) {
      return Element.of(bytes);
    }
    if (written instanceof List<?> items) {
      List<@Nullable Object> plain = new ArrayList<>(items.size());
      items.forEach(item -> plain.add(inside(plain.size(), item)));
      return plain;
    }
    if (written instanceof Map<?, ?> members) {
      Map<String, @Nullable Object> plain = new HashMap<>();
      members.forEach((name, member) -> plain.put((String) name, inside(name, member)));
      return plain;
    }
    throw new Fault("Jackson produced a raw value that cannot be stored as an element: " + written);
  }

  /** @param part an index or a name */
  private static @Nullable Object inside(Object part, @Nullable Object written) {
    try {
      return plain(written);
    } catch (Fault fault) {
      throw fault.inside(part instanceof Integer index ? part(null, index) : "." + part);
    }
  }

  /** Returns a value as an instance of a field's class, or null if it is none. As in an assignment, an int widens to a long. */
  static @Nullable Object asInstanceOf(Class<?> declared, Object value) {
    Class<?> boxed = MethodType.methodType(declared).wrap().returnType();
    if (boxed == Long.class && value instanceof Integer small) {
      return small.longValue();
    }
    return boxed.isInstance(value) ? value : null;
  }

  /** Returns the path segment for a member name or an index. */
  static String part(@Nullable String name, int index) {
    return name == null ? "[" + index + "]" : "." + name;
  }

  /**
   * Narrows a big number without loss: to a long, or to a double whose shortest decimal form has
   * the same value.
   */
  private static Number number(Number number) {
    Number fitting = number;
    if (number instanceof BigInteger big) {
      fitting = big.bitLength() < Long.SIZE ? (Number) big.longValue() : null;
    } else if (number instanceof BigDecimal big) {
      fitting = fitting(big);
    }
    if (fitting == null) {
      throw new Fault("the number " + number
          + " cannot be stored exactly as a long or a double; serialize it as a string");
    }
    return fitting;
  }

  /** Returns the number as a long or a double, or null if neither represents it exactly. */
  static @Nullable Number fitting(BigDecimal number) {
    double nearest = number.doubleValue();
    if (Math.abs(nearest) <= 0x1p63 && number.stripTrailingZeros().scale() <= 0) {
      BigInteger whole = number.toBigInteger();
      if (whole.bitLength() < Long.SIZE) {
        return whole.longValue();
      }
    }
    boolean told =
        Double.isFinite(nearest) && new BigDecimal(Double.toString(nearest)).compareTo(number) == 0;
    return told ? (Number) nearest : null;
  }
}

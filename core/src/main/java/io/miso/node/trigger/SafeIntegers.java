package io.miso.node.trigger;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;
import java.math.BigInteger;

/** Writes the integers that JavaScript would round as strings, as RFC 7493 recommends. */
final class SafeIntegers extends JsonGeneratorDelegate {
  private static final int EXACT_BITS = 53;

  SafeIntegers(JsonGenerator json) {
    super(json);
  }

  @Override
  public void writeNumber(long number) throws IOException {
    writeNumber(BigInteger.valueOf(number));
  }

  @Override
  public void writeNumber(BigInteger number) throws IOException {
    if (number.abs().bitLength() > EXACT_BITS) {
      writeString(number.toString());
    } else {
      super.writeNumber(number.longValueExact());
    }
  }
}

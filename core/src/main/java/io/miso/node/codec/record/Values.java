package io.miso.node.codec.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.ByteValue;
import io.miso.crdt.Value;
import io.miso.node.codec.parts.ValueCodec;
import java.io.IOException;

/** Encodes a value. Its form takes three bits, which the caller writes. */
final class Values {
  static final int FORM_BITS = 3;
  static final int FORM_MASK = (1 << FORM_BITS) - 1;

  private static final int TEXT = 0;
  private static final int WHOLE = 1;
  private static final int TRUE = 2;
  private static final int BYTES = 3;
  private static final int REAL = 4;
  private static final int MESSAGE = 5;

  private Values() {}

  /** Checks classes, because a call of {@link Value#kind} would have too many targets to be inlined. */
  static int formOf(Value value) {
    if (value instanceof Value.Bool bool) {
      return bool.value() ? TRUE : MESSAGE;
    }
    if (value instanceof Value.Text) {
      return TEXT;
    }
    if (value instanceof Value.Whole) {
      return WHOLE;
    }
    if (value instanceof ByteValue) {
      return BYTES;
    }
    return value instanceof Value.Real ? REAL : MESSAGE;
  }

  static void write(RecordBuffer out, int form, Value value) {
    switch (form) {
      case TEXT -> out.putString(((Value.Text) value).value());
      case WHOLE -> out.putSigned(((Value.Whole) value).value());
      case BYTES -> out.putBytes((ByteValue) value);
      case REAL -> out.putFixed(Double.doubleToLongBits(((Value.Real) value).value()));
      case MESSAGE -> out.putMessage(ValueCodec.encode(value));
      default -> {
        assert form == TRUE : "unknown form " + form;
      }
    }
  }

  /** @param source the array that the stream reads from its start */
  static Value read(CodedInputStream in, byte[] source, int form) throws IOException {
    return switch (form) {
      case TEXT -> Value.of(in.readStringRequireUtf8());
      case WHOLE -> Value.of(in.readSInt64());
      case TRUE -> Value.of(true);
      case BYTES -> readBytes(in, source);
      case REAL -> Value.of(in.readDouble());
      case MESSAGE ->
        ValueCodec.decode(io.miso.grpc.replication.v1.Value.parseFrom(in.readByteArray()));
      default -> throw new IOException("a value has the unknown form " + form);
    };
  }

  /** Reads a value that this process has written at an index. */
  static Value readOwn(byte[] source, int index, int form) {
    if (form == TEXT) {
      RecordReader text = new RecordReader(source, index);
      int length = (int) text.readVarint();
      return Value.of(new String(source, text.position(), length, UTF_8));
    }
    try {
      CodedInputStream in = CodedInputStream.newInstance(source);
      in.skipRawBytes(index);
      return read(in, source, form);
    } catch (IOException e) {
      throw new AssertionError("cannot decode a value that this node encoded", e);
    }
  }

  static void skip(RecordReader in, int form) {
    switch (form) {
      case TRUE -> {}
      case WHOLE -> in.skipVarint();
      case REAL -> in.skip(Double.BYTES);
      default -> in.skip((int) in.readVarint());
    }
  }

  private static Value readBytes(CodedInputStream in, byte[] source) throws IOException {
    int length = in.readRawVarint32();
    in.skipRawBytes(length);
    return ByteValue.copyOf(source, in.getTotalBytesRead() - length, length);
  }

  /** Returns true for the forms of text and bytes, which take at least one byte. */
  static boolean isString(int form) {
    return form == TEXT || form == BYTES;
  }
}

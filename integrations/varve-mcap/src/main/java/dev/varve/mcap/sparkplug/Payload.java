package dev.varve.mcap.sparkplug;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnsafeByteOperations;
import dev.varve.mcap.message.DecodeException;
import dev.varve.mcap.message.Decoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/// A message as it is on the wire, without the names and types that its birth gives it.
///
/// @param time of sending, in milliseconds since 1970
record Payload(@Nullable Long time, @Nullable Long sequence, List<Metric> metrics) {
  /// A decoded metric takes far more of the heap than of its message, so it counts as this much.
  static final int METRIC_BYTES = 64;

  /// The `uuid` with which Eclipse Tahu marks a payload whose `body` is another one.
  private static final String COMPRESSED = "SPBV1.0_COMPRESSED";

  private static final int VARINT = 0;
  private static final int FIXED_64 = 1;
  private static final int BYTES = 2;
  private static final int FIXED_32 = 5;

  /// One value of a metric.
  ///
  /// @param type the number of its data type, or 0 if the message does not say
  /// @param value a `Long` with the bits of any integer, a `Float`, `Double`, `Boolean`, `String`,
  ///   `ByteString` or [Instance], or null
  record Metric(
      @Nullable String name,
      @Nullable Long alias,
      @Nullable Long time,
      int type,
      @Nullable Object value) {}

  /// The members of a template.
  record Instance(List<Metric> members) {}

  /// Reads a message, which may be compressed.
  ///
  /// @param bytesMax bounds its size when unpacked, and so the number of metrics
  static Payload parse(ByteBuffer message, long bytesMax) throws DecodeException {
    try {
      return new Reader(bytesMax).payload(UnsafeByteOperations.unsafeWrap(message), false);
    } catch (IOException e) {
      throw new DecodeException("invalid Sparkplug B: " + e.getMessage());
    }
  }

  /// Returns the command that makes an edge node publish its births again.
  static byte[] rebirth(long millis) {
    UnknownFieldSet metric =
        UnknownFieldSet.newBuilder()
            .addField(1, bytes(ByteString.copyFromUtf8("Node Control/Rebirth")))
            .mergeVarintField(4, DataTypes.BOOLEAN)
            .mergeVarintField(14, 1)
            .addField(3, number(millis))
            .build();
    return UnknownFieldSet.newBuilder()
        .addField(1, number(millis))
        .addField(2, bytes(metric.toByteString()))
        .build()
        .toByteArray();
  }

  private static UnknownFieldSet.Field number(long value) {
    return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
  }

  private static UnknownFieldSet.Field bytes(ByteString value) {
    return UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build();
  }

  /// The cases of its switches are tags: a field's number and its wire type.
  private static final class Reader {
    private final long bytesMax;
    private long metricsLeft;

    Reader(long bytesMax) {
      this.bytesMax = bytesMax;
      metricsLeft = bytesMax / METRIC_BYTES;
    }

    Payload payload(ByteString bytes, boolean isUnpacked) throws IOException, DecodeException {
      if (bytes.size() > bytesMax) {
        throw new DecodeException("its values exceed " + bytesMax + " bytes");
      }
      Long time = null;
      Long sequence = null;
      String uuid = "";
      ByteString body = ByteString.EMPTY;
      List<Metric> metrics = new ArrayList<>();
      CodedInputStream in = open(bytes);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (tag) {
          case 1 << 3 | VARINT -> time = in.readUInt64();
          case 2 << 3 | BYTES -> metrics.add(metric(in.readBytes(), 1));
          case 3 << 3 | VARINT -> sequence = in.readUInt64();
          case 4 << 3 | BYTES -> uuid = in.readString();
          case 5 << 3 | BYTES -> body = in.readBytes();
          default -> in.skipField(tag);
        }
      }
      if (!uuid.equals(COMPRESSED)) {
        return new Payload(time, sequence, metrics);
      } else if (isUnpacked) {
        throw new DecodeException("the payload is compressed twice");
      }
      Payload inner = payload(unpack(body, metrics), true);
      return new Payload(
          inner.time != null ? inner.time : time,
          inner.sequence != null ? inner.sequence : sequence,
          inner.metrics);
    }

    /// Nested messages share the bytes of their parent.
    private static CodedInputStream open(ByteString bytes) {
      CodedInputStream in = bytes.newCodedInput();
      in.enableAliasing(true);
      return in;
    }

    private ByteString unpack(ByteString body, List<Metric> envelope)
        throws IOException, DecodeException {
      String algorithm =
          envelope.stream()
              .filter(each -> "algorithm".equals(each.name()))
              .map(each -> String.valueOf(each.value()).toUpperCase(Locale.ROOT))
              .findFirst()
              .orElse("DEFLATE");
      try (InputStream in =
          switch (algorithm) {
            case "DEFLATE" -> new InflaterInputStream(body.newInput());
            case "GZIP" -> new GZIPInputStream(body.newInput());
            default -> throw new DecodeException("the compression is neither DEFLATE nor GZIP");
          }) {
        return UnsafeByteOperations.unsafeWrap(in.readNBytes(Math.toIntExact(bytesMax + 1)));
      }
    }

    private Metric metric(ByteString bytes, int depth) throws IOException, DecodeException {
      if (--metricsLeft < 0) {
        throw new DecodeException("it has over " + bytesMax / METRIC_BYTES + " metrics");
      } else if (depth > Decoder.DEPTH_MAX) {
        throw new DecodeException("its templates exceed the limit on nesting");
      }
      String name = null;
      Long alias = null;
      Long time = null;
      int type = 0;
      boolean isNull = false;
      Object value = null;
      CodedInputStream in = open(bytes);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        switch (tag) {
          case 1 << 3 | BYTES -> name = in.readString().replace('\0', ' ');
          case 2 << 3 | VARINT -> alias = in.readUInt64();
          case 3 << 3 | VARINT -> time = in.readUInt64();
          case 4 << 3 | VARINT -> type = in.readUInt32();
          case 7 << 3 | VARINT -> isNull = in.readBool();
          case 10 << 3 | VARINT, 11 << 3 | VARINT -> value = in.readUInt64();
          case 12 << 3 | FIXED_32 -> value = in.readFloat();
          case 13 << 3 | FIXED_64 -> value = in.readDouble();
          case 14 << 3 | VARINT -> value = in.readBool();
          case 15 << 3 | BYTES -> value = in.readString();
          case 16 << 3 | BYTES, 17 << 3 | BYTES -> value = in.readBytes();
          case 18 << 3 | BYTES -> value = instance(in.readBytes(), depth);
          default -> in.skipField(tag);
        }
      }
      // Some encoders write an empty name beside an alias.
      name = alias != null && "".equals(name) ? null : name;
      return new Metric(name, alias, time, type, isNull ? null : value);
    }

    private Instance instance(ByteString bytes, int depth) throws IOException, DecodeException {
      List<Metric> members = new ArrayList<>();
      CodedInputStream in = open(bytes);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (tag == (2 << 3 | BYTES)) {
          members.add(metric(in.readBytes(), depth + 1));
        } else {
          in.skipField(tag);
        }
      }
      return new Instance(members);
    }
  }
}

package dev.varve.cli.record;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.Varints;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Takes large payloads out of the stream before the MQTT client reads it, and leaves a token in
/// their place.
///
/// The client would hold several copies of such a payload. If it declared a maximum size instead,
/// the broker would discard a larger message without telling it, and the loss could not be counted.
///
/// @threads the event loop's
final class LargePayloads {
  static final int BYTES_MIN = 256 << 10;
  private static final int PUBLISH = 3;
  private static final int TOKEN_BYTES = 16;

  private final boolean mqtt5;
  private final Inbox inbox;
  private final Map<UUID, Frame> taken = new HashMap<>();

  LargePayloads(boolean mqtt5, Inbox inbox) {
    this.mqtt5 = mqtt5;
    this.inbox = inbox;
  }

  /// Returns the payload that the client has delivered, or for which that is the token.
  Frame resolve(ByteBuffer delivered) throws IOException {
    int size = delivered.remaining();
    int at = delivered.position();
    Frame large =
        size == TOKEN_BYTES
            ? taken.remove(new UUID(delivered.getLong(at), delivered.getLong(at + Long.BYTES)))
            : null;
    return large != null ? large : inbox.newFrame().add(delivered);
  }

  /// Returns the handler for a new connection.
  ByteToMessageDecoder handler() {
    taken.values().forEach(Frame::close);
    taken.clear();
    return new Handler();
  }

  private final class Handler extends ByteToMessageDecoder {
    /// The bytes of the current packet that have yet to come.
    private int left;

    /// A large packet's first byte and variable header.
    private byte @Nullable [] header;

    private @Nullable Frame payload;

    /// How many of the bytes to come are properties.
    private int properties;

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
      if (payload != null) {
        payload.close();
      }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws IOException {
      if (left == 0 && !start(in)) {
        return;
      }
      int length = Math.min(properties > 0 ? properties : left, in.readableBytes());
      Frame large = payload;
      if (large == null) {
        out.add(in.readRetainedSlice(length));
      } else if (properties > 0) {
        in.skipBytes(length);
        properties -= length;
      } else {
        // A failure ends the connection, and the broker sends the message again.
        large.add(in.readSlice(length).nioBuffer());
      }
      left -= length;
      if (large != null && left == 0) {
        out.add(replacement(context, requireNonNull(header), large));
        payload = null;
      }
    }

    /// Returns false if the packet's headers are incomplete.
    private boolean start(ByteBuf in) {
      ByteBuf packet = in.slice();
      int first = packet.readUnsignedByte();
      int size = number(packet);
      int fixed = packet.readerIndex();
      boolean large = first >> 4 == PUBLISH && size >= BYTES_MIN;
      if (size < 0 || (large && packet.readableBytes() < BYTES_MIN)) {
        return false;
      }
      if (!large) {
        left = fixed + size;
        return true;
      }
      packet.skipBytes(packet.readUnsignedShort() + ((first & 6) == 0 ? 0 : Short.BYTES));
      int named = packet.readerIndex() - fixed;
      int declared = mqtt5 ? number(packet) : 0;
      // The recorder reads no properties, so a length of 0 takes their place.
      header = new byte[1 + named + (mqtt5 ? 1 : 0)];
      header[0] = (byte) first;
      packet.getBytes(fixed, header, 1, named);
      left = fixed + size - packet.readerIndex();
      properties = Math.min(declared, left);
      in.skipBytes(packet.readerIndex());
      payload = inbox.newFrame();
      return true;
    }

    private ByteBuf replacement(ChannelHandlerContext context, byte[] start, Frame large) {
      UUID token = UUID.randomUUID();
      taken.put(token, large);
      ByteBuf packet = context.alloc().buffer().writeByte(start[0]);
      Varints.put(packet::writeByte, start.length - 1 + TOKEN_BYTES);
      return packet
          .writeBytes(start, 1, start.length - 1)
          .writeLong(token.getMostSignificantBits())
          .writeLong(token.getLeastSignificantBits());
    }

    /// Reads a number of up to four bytes, or returns -1 if it is incomplete.
    private static int number(ByteBuf in) {
      int value = 0;
      for (int shift = 0; in.isReadable(); shift += 7) {
        byte next = in.readByte();
        value |= (next & 0x7f) << shift;
        if (next >= 0 || shift == 21) {
          return value;
        }
      }
      return -1;
    }
  }
}

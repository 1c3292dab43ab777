package dev.varve.cli.record;

import static java.util.Objects.requireNonNull;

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

/// Rewrites each PUBLISH packet before the MQTT client reads it. It gets a [PublishHeader], and a
/// token in place of a large payload.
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

    /// That of the current packet, until it is passed on.
    private @Nullable PublishHeader header;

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
      int skipped = Math.min(properties, in.readableBytes());
      in.skipBytes(skipped);
      properties -= skipped;
      left -= skipped;
      Frame large = payload;
      if (large == null && header != null) {
        out.add(header.write(context.alloc().buffer(), left - properties));
        header = null;
      }
      int length = Math.min(left, in.readableBytes());
      if (large == null) {
        out.add(in.readRetainedSlice(length));
      } else {
        // A failure ends the connection, and the broker sends the message again.
        large.add(in.readSlice(length).nioBuffer());
      }
      left -= length;
      if (large != null && left == 0) {
        UUID token = UUID.randomUUID();
        taken.put(token, large);
        out.add(
            requireNonNull(header)
                .write(context.alloc().buffer(), TOKEN_BYTES)
                .writeLong(token.getMostSignificantBits())
                .writeLong(token.getLeastSignificantBits()));
        header = null;
        payload = null;
      }
    }

    /// Returns false if the packet's headers are incomplete.
    private boolean start(ByteBuf in) {
      ByteBuf packet = in.slice();
      int first = packet.readUnsignedByte();
      int size = number(packet);
      int fixed = packet.readerIndex();
      boolean isPublish = first >> 4 == PUBLISH;
      if (size < 0 || (isPublish && packet.readableBytes() < Math.min(size, BYTES_MIN))) {
        return false;
      }
      if (!isPublish) {
        left = fixed + size;
        return true;
      }
      packet.writerIndex(fixed + Math.min(size, packet.readableBytes()));
      header = PublishHeader.read(first, packet, mqtt5);
      int declared = mqtt5 ? number(packet) : 0;
      left = fixed + size - packet.readerIndex();
      properties = Math.clamp(declared, 0, left);
      in.skipBytes(packet.readerIndex());
      payload = size >= BYTES_MIN ? inbox.newFrame() : null;
      return true;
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

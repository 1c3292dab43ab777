package dev.varve.server.redis.dump;

import static dev.varve.server.redis.dump.DumpReader.check;

import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Parser;
import dev.varve.server.datatype.json.Text;
import dev.varve.server.reply.CommandException;
import java.nio.ByteBuffer;

/// The module type `ReJSON-RL`, in which Redis and valkey-json save a document.
///
/// Encoding 0 is a tree of tagged values, 2 and 3 are text, and 4 is CBOR.
final class JsonModule {
  /// The type's name in the high 54 bits. The encoding takes the others.
  private static final long ID = 0x45e25238df912c00L;

  private static final int ENCODING_MASK = 0x3ff;
  private static final int TEXT_ENCODING = 3;

  /// The tags before each value that a module saves.
  static final int END = 0;

  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  private final DumpReader in;

  JsonModule(DumpReader in) {
    this.in = in;
  }

  static boolean hasId(long id) {
    return (id & ~ENCODING_MASK) == ID;
  }

  /// Writes what precedes a document's text. [#END] must follow the text.
  static void begin(DumpWriter out) {
    out.number(ID | TEXT_ENCODING).number(STRING);
  }

  Node read(long id) {
    int encoding = (int) (id & ENCODING_MASK);
    byte[] json =
        switch (encoding) {
          case 0 -> tree(new Text(0, in.charge), 0).bytes();
          case 2, TEXT_ENCODING -> string();
          case 4 -> Cbor.toJson(ByteBuffer.wrap(string()), in.charge);
          default ->
              throw CommandException.error(
                  "the JSON value has encoding " + encoding + ", but Varve reads up to 4");
        };
    if (encoding == 2 && unsigned() != 0) {
      var _ = string(); // The names of a search index and of its field.
      var _ = string();
    }
    check(in.number() == END);
    return Parser.parse(json, in.charge);
  }

  private byte[] string() {
    check(in.number() == STRING);
    return in.string();
  }

  /// Redis has tagged signed numbers in both ways.
  private long unsigned() {
    long tag = in.number();
    check(tag == UNSIGNED || tag == SIGNED);
    return in.number();
  }

  private Text tree(Text out, int depth) {
    check(depth <= Node.DEPTH_MAX);
    int kind = Math.clamp(unsigned(), 0, 0xff);
    switch (kind) {
      case 0x01 -> out.ascii("null");
      case 0x02 -> out.string(Text.decode(string()));
      case 0x04 -> {
        check(in.number() == DOUBLE);
        out.number(Double.longBitsToDouble(in.little(Double.BYTES)));
      }
      case 0x08 -> out.ascii(Long.toString(unsigned()));
      case 0x10 -> out.ascii(Boolean.toString(Text.decode(string()).startsWith("1")));
      case 0x20, 0x40 -> {
        boolean object = kind == 0x20;
        out.add(object ? '{' : '[');
        for (long left = unsigned(); left != 0; left--) {
          out.separate();
          if (object) {
            check(unsigned() == 0x80);
            out.string(Text.decode(string())).add(':');
          }
          tree(out, depth + 1);
        }
        out.add(object ? '}' : ']');
      }
      default -> check(false);
    }
    return out;
  }
}

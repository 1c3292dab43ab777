package dev.varve.mcap.message;

import com.google.protobuf.AnyProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds a message type in a `protobuf` schema, which is a serialized `FileDescriptorSet`.
final class ProtobufSchema {
  private static final int BYTES_MAX = 4 << 20;

  private final Map<String, FileDescriptorProto> given = new HashMap<>();
  private final Map<String, FileDescriptor> built = new HashMap<>();

  private ProtobufSchema() {}

  static Descriptor find(String name, byte[] schema) throws DecodeException {
    if (schema.length > BYTES_MAX) {
      throw new DecodeException("the Protobuf schema exceeds the limit of 4 MiB");
    }
    try {
      ProtobufSchema files = new ProtobufSchema();
      List<FileDescriptorProto> all = FileDescriptorSet.parseFrom(schema).getFileList();
      all.forEach(file -> files.given.put(file.getName(), file));
      for (FileDescriptorProto file : all) {
        Descriptor found = find(name, files.build(file.getName(), 0).getMessageTypes());
        if (found != null) {
          return found;
        }
      }
    } catch (InvalidProtocolBufferException | DescriptorValidationException | RuntimeException e) {
      // The library checks only some of a descriptor's rules, and fails on the others.
      throw new DecodeException("the Protobuf schema is invalid: " + e.getMessage());
    }
    throw new DecodeException("the schema does not define " + name);
  }

  private static @Nullable Descriptor find(String name, List<Descriptor> types) {
    for (Descriptor type : types) {
      Descriptor found = type.getFullName().equals(name) ? type : find(name, type.getNestedTypes());
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private FileDescriptor build(String name, int depth)
      throws DecodeException, DescriptorValidationException {
    FileDescriptor known = built.get(name);
    if (known != null) {
      return known;
    }
    FileDescriptorProto file = given.get(name);
    if (file == null) {
      return wellKnown(name);
    }
    if (depth > Decoder.DEPTH_MAX) {
      throw new DecodeException("the schema's imports are circular or nested too deeply");
    }
    FileDescriptor[] imports = new FileDescriptor[file.getDependencyCount()];
    for (int i = 0; i < imports.length; i++) {
      imports[i] = build(file.getDependency(i), depth + 1);
    }
    known = FileDescriptor.buildFrom(file, imports);
    built.put(name, known);
    return known;
  }

  /// Some writers leave out the files that come with Protobuf.
  private static FileDescriptor wellKnown(String name) throws DecodeException {
    for (FileDescriptor file :
        List.of(
            AnyProto.getDescriptor(),
            DescriptorProtos.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor())) {
      if (file.getName().equals(name)) {
        return file;
      }
    }
    throw new DecodeException("the schema lacks the imported file " + name);
  }
}

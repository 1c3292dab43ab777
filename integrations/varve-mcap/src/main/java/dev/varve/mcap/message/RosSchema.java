package dev.varve.mcap.message;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A parsed `ros1msg` or `ros2msg` schema: the definition of a type, followed by those that it
/// uses.
final class RosSchema {
  static final int SCALAR = -1;
  static final int SEQUENCE = -2;

  private static final Pattern MEMBER =
      Pattern.compile(
          "(?<type>[\\w/]++)(?:<=\\d++)?(?<array>\\[(?:<=\\d++|(?<count>[1-9]\\d{0,8}))?])?\\s++(?<name>\\w{1,255}+)(?<constant>\\s*+=)?");

  /// A field of a type. `count` is a fixed array length, [#SCALAR] or [#SEQUENCE].
  record Member(String name, String type, int count) {}

  final String root;
  final boolean ros1;
  private final Map<String, List<Member>> types = new HashMap<>();

  RosSchema(String name, String text, boolean ros1) throws DecodeException {
    this.ros1 = ros1;
    root = qualify(name, "");
    // Recorders may leave out the built-in types.
    parse("builtin_interfaces/Time", (ros1 ? "uint32" : "int32") + " sec\nuint32 nanosec");
    parse("builtin_interfaces/Duration", "int32 sec\n" + (ros1 ? "int32" : "uint32") + " nanosec");
    // A definition without a final newline has the separator on its last line.
    parse(root, text.replace("=".repeat(80) + "\nMSG:", "\nMSG:"));
  }

  List<Member> members(String type) throws DecodeException {
    List<Member> members = types.get(type);
    if (members == null) {
      throw new DecodeException("the schema does not define " + type);
    }
    return members;
  }

  private void parse(String name, String text) throws DecodeException {
    String owner = name;
    List<Member> members = define(owner);
    for (String line : text.lines().map(String::strip).toList()) {
      Matcher member = MEMBER.matcher(line);
      if (line.startsWith("MSG:")) {
        owner = qualify(line.substring(4).strip(), "");
        members = define(owner);
      } else if (line.equals("---") && owner.endsWith("_Event")) {
        members = defineServiceEvent(owner, members);
      } else if (member.lookingAt()) {
        if (member.group("constant") == null) {
          String type = member.group("type");
          // A byte is signed in ROS 1. An array of them is stored as bytes all the same.
          boolean signed = ros1 && type.equals("byte") && count(member) == SCALAR;
          members.add(
              new Member(
                  member.group("name"), signed ? "int8" : qualify(type, owner), count(member)));
        }
      } else if (!line.isEmpty() && !line.startsWith("#") && !line.startsWith("==")) {
        throw new DecodeException("the definition of " + owner + " has an invalid line: " + line);
      }
    }
  }

  private List<Member> define(String type) {
    List<Member> members = new ArrayList<>();
    types.put(type, members);
    return members;
  }

  /// For a service event, rosbag2 records the service's definition. Returns the empty response
  /// type.
  private List<Member> defineServiceEvent(String event, List<Member> request)
      throws DecodeException {
    parse(
        event + ".info",
        """
        uint8 event_type
        builtin_interfaces/Time stamp
        char[16] client_gid
        int64 sequence_number
        """);
    types.put(event + ".request", request);
    types.put(
        event,
        List.of(
            new Member("info", event + ".info", SCALAR),
            new Member("request", event + ".request", SEQUENCE),
            new Member("response", event + ".response", SEQUENCE)));
    return define(event + ".response");
  }

  private static int count(Matcher member) {
    String fixed = member.group("count");
    return fixed != null
        ? Integer.parseInt(fixed)
        : member.group("array") == null ? SCALAR : SEQUENCE;
  }

  /// Turns `package/msg/Type` into `package/Type`.
  static String withoutFolder(String type) {
    return type.contains("/")
        ? type.substring(0, type.indexOf('/')) + type.substring(type.lastIndexOf('/'))
        : type;
  }

  /// Returns `package/Type`, or the name of a primitive, which has no slash.
  private String qualify(String type, String owner) {
    if (type.contains("/")) {
      return withoutFolder(type);
    }
    if (ros1 && type.equals("Header")) {
      return "std_msgs/Header";
    }
    return switch (type) {
      case "time" -> "builtin_interfaces/Time";
      case "duration" -> "builtin_interfaces/Duration";
      case "byte", "char" -> "uint8";
      default ->
          type.matches("bool|w?string|float(32|64)|u?int(8|16|32|64)")
              ? type
              : owner.substring(0, Math.max(0, owner.indexOf('/'))) + "/" + type;
    };
  }
}

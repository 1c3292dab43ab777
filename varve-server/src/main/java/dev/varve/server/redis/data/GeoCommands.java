package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.WRITE;
import static dev.varve.server.redis.data.Family.DERIVES;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.Scored;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Geospatial commands, which store positions as the scores of a sorted set.
final class GeoCommands {
  private static final String ORDER = " [ASC|DESC] [COUNT count [ANY]]";
  private static final String DETAILS = " [WITHCOORD] [WITHDIST] [WITHHASH]";

  private GeoCommands() {}

  static void register(Family table) {
    String area =
        " key (FROMMEMBER member|FROMLONLAT longitude latitude BYRADIUS radius unit|BYBOX width"
            + " height unit)|BYPOLYGON count longitude latitude ..."
            + ORDER;
    table.add(
        "geoadd key [NX|XX] [CH] longitude latitude member [longitude latitude member ...]",
        -5,
        "write denyoom",
        WRITES,
        "Stores positions.",
        GeoCommands::add);
    table.add(
        "geopos key [member ...]",
        -2,
        "readonly",
        READS,
        "Returns positions.",
        (c, a) -> describe(c, a, Reply.NULL_ARRAY, GeoPoint::reply));
    table.add(
        "geohash key [member ...]",
        -2,
        "readonly",
        READS,
        "Returns geohashes.",
        (c, a) -> describe(c, a, Reply.NULL, point -> Reply.bulk(point.geohash())));
    table.add(
        "geodist key member member [M|KM|FT|MI]",
        -4,
        "readonly",
        READS,
        "Returns the distance between two members.",
        GeoCommands::distance);
    table.add(
        "geosearch" + area + DETAILS,
        -7,
        "readonly",
        READS,
        "Returns the members in a circle or box.",
        (c, a) -> new GeoSearch(c, a, 1).search(false));
    table.add(
        "geosearchstore destination" + area + " [STOREDIST]",
        -8,
        "write denyoom",
        DERIVES,
        "Stores the members in a circle or box.",
        (c, a) -> new GeoSearch(c, a, 2).search(true));
    registerRadius(table, "georadius", false);
    registerRadius(table, "georadiusbymember", true);
  }

  private static void registerRadius(Family table, String name, boolean byMember) {
    int arity = byMember ? 5 : 6;
    String usage =
        " key " + (byMember ? "member" : "longitude latitude") + " radius unit" + ORDER + DETAILS;
    Keys keys =
        READS.and(
            Keys.foundBy((args, found) -> {
              for (int i = arity; i + 1 < args.size(); i++) {
                if (args.is(i, "store") || args.is(i, "storedist")) {
                  found.add(new Keys.Use(++i, WRITE));
                }
              }
            }));
    table.add(
        name + usage + " [STORE key|STOREDIST key]",
        -arity,
        "write denyoom",
        keys,
        "Returns or stores the members in a circle.",
        (c, a) -> new GeoSearch(c, a, 1).radius(byMember, true));
    table.add(
        name + "_ro" + usage,
        -arity,
        "readonly",
        READS,
        "Returns the members in a circle.",
        (c, a) -> new GeoSearch(c, a, 1).radius(byMember, false));
  }

  private static Reply add(Context context, Args args) {
    Set<String> options = new HashSet<>();
    int at = 2;
    while (List.of("nx", "xx", "ch").contains(args.word(at))) {
      options.add(args.word(at++));
    }
    if ((args.size() - at) % 3 != 0 || (options.contains("nx") && options.contains("xx"))) {
      throw syntax();
    }
    List<Scored> members = new ArrayList<>();
    for (; at < args.size(); at += 3) {
      members.add(new Scored(args.get(at + 2), GeoPoint.parse(args, at).score()));
    }
    return SortedSetCommands.addAll(SortedSetCommands.open(context, args), members, options);
  }

  private static Reply describe(
      Context context, Args args, Reply missing, Function<GeoPoint, Reply> format) {
    SortedSetValue set = SortedSetCommands.open(context, args);
    return Replies.array(
        args.from(2),
        member -> {
          double score = set.score(member);
          return Double.isNaN(score) ? missing : format.apply(GeoPoint.ofScore(score));
        });
  }

  private static Reply distance(Context context, Args args) {
    if (args.size() > 5) {
      throw syntax();
    }
    double unit = args.size() == 5 ? GeoShape.parseUnit(args, 4) : 1;
    SortedSetValue set = SortedSetCommands.open(context, args);
    double from = set.score(args.get(2));
    double to = set.score(args.get(3));
    if (Double.isNaN(from) || Double.isNaN(to)) {
      return Reply.NULL;
    }
    return Reply.bulk(
        GeoPoint.fixed(GeoPoint.ofScore(from).metersTo(GeoPoint.ofScore(to)) / unit, 4));
  }
}

package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.Scored;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Shortcut;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One call of `GEOSEARCH`, `GEORADIUS` or a variant.
final class GeoSearch {
  private final Context context;
  private final Args args;
  private final SortedSetValue set;
  private final Set<String> details = new HashSet<>();
  private GeoPoint center = new GeoPoint(0, 0);
  private GeoShape shape = new GeoShape(false, 0, 0, 1);
  private @Nullable GeoPolygon polygon;
  private String order = "";
  private long count;
  private boolean any;
  private byte @Nullable [] destination;
  private boolean storeDistance;

  private record Hit(byte[] member, double score, double distance) {}

  GeoSearch(Context context, Args args, int keyAt) {
    this.context = context;
    this.args = args;
    set = new SortedSetValue(context.db().entry(args.get(keyAt)));
  }

  Reply radius(boolean byMember, boolean mayStore) {
    int radiusAt = byMember ? 3 : 4;
    if (!byMember || set.size() > 0) {
      center = byMember ? locate(2) : GeoPoint.parse(args, 2);
      shape = GeoShape.parseCircle(args, radiusAt);
    }
    for (int i = radiusAt + 2; i < args.size(); i++) {
      if (mayStore && (args.is(i, "store") || args.is(i, "storedist"))) {
        storeDistance = args.is(i, "storedist");
        destination = args.get(++i);
      } else {
        i = parseSharedOption(i);
      }
    }
    checkDetails("STORE option in GEORADIUS");
    return run();
  }

  Reply search(boolean store) {
    destination = store ? args.get(1) : null;
    Set<String> seen = new HashSet<>();
    for (int i = store ? 3 : 2; i < args.size(); i++) {
      seen.add(args.word(i));
      i = parseSearchOption(i, seen);
    }
    checkDetails("GEOSEARCHSTORE");
    if (polygon != null) {
      if (!Collections.disjoint(seen, Set.of("frommember", "fromlonlat", "byradius", "bybox"))) {
        throw syntax();
      }
      center = polygon.center();
      shape = polygon.circle();
      return run();
    }
    if (!seen.contains("frommember") && !seen.contains("fromlonlat")) {
      throw error("exactly one of FROMMEMBER or FROMLONLAT can be specified for " + args.text(0));
    }
    if (!seen.contains("byradius") && !seen.contains("bybox")) {
      throw error("exactly one of BYRADIUS and BYBOX can be specified for " + args.text(0));
    }
    return run();
  }

  /// Parses one option and returns the position of its last argument.
  private int parseSearchOption(int at, Set<String> seen) {
    int left = args.size() - at - 1;
    if (args.is(at, "frommember") && !seen.contains("fromlonlat")) {
      center = locate(at + 1);
      return at + 1;
    } else if (args.is(at, "fromlonlat") && left >= 2 && !seen.contains("frommember")) {
      center = GeoPoint.parse(args, at + 1);
      return at + 2;
    } else if (args.is(at, "byradius") && left >= 2 && !seen.contains("bybox")) {
      shape = GeoShape.parseCircle(args, at + 1);
      return at + 2;
    } else if (args.is(at, "bybox") && left >= 3 && !seen.contains("byradius")) {
      shape = GeoShape.parseBox(args, at + 1);
      return at + 3;
    } else if (args.is(at, "bypolygon")) {
      polygon = GeoPolygon.parse(args, at + 1);
      return at + 1 + 2 * polygon.vertices().size();
    } else if (args.is(at, "storedist") && destination != null) {
      storeDistance = true;
      return at;
    }
    return parseSharedOption(at);
  }

  private int parseSharedOption(int at) {
    switch (args.word(at)) {
      case "withdist", "withhash", "withcoord" -> details.add(args.word(at));
      case "asc", "desc" -> order = args.word(at);
      case "any" -> any = true;
      case "count" -> {
        count = args.integer(at + 1);
        if (count <= 0) {
          throw error("COUNT must be > 0");
        }
        return at + 1;
      }
      default -> throw syntax();
    }
    return at;
  }

  private GeoPoint locate(int memberAt) {
    double score = set.score(args.get(memberAt));
    if (Double.isNaN(score) && set.size() > 0) {
      throw error("could not decode requested zset member");
    }
    return GeoPoint.ofScore(score);
  }

  private void checkDetails(String subject) {
    if (destination != null && !details.isEmpty()) {
      throw error(subject + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    }
  }

  private Reply run() {
    if (any && count == 0) {
      throw error("the ANY argument requires COUNT argument");
    }
    List<Hit> hits = new ArrayList<>();
    // A polygon's edges can leave the circle around its vertices.
    boolean tight = polygon == null && context.db().tuning().allows(Shortcut.TIGHT_COVER);
    for (Span scores : shape.cover(center, tight)) {
      set.visit(
          set.countBelow((double) scores.from(), false),
          set.size(),
          each -> each.score() < (double) scores.to() && consider(each, hits));
    }
    keepBest(hits);
    if (destination == null) {
      return Replies.array(hits, this::reply);
    }
    return SortedSetCommands.store(
        context,
        destination,
        hits.stream()
            .map(hit -> new Scored(hit.member, storeDistance ? hit.distance : hit.score))
            .toList(),
        args.is(0, "geosearchstore") ? "geosearchstore" : "georadiusstore");
  }

  /// Adds a member if it is inside the shape, and returns whether to continue.
  private boolean consider(Scored candidate, List<Hit> hits) {
    if (any && hits.size() >= count) {
      return false;
    }
    GeoPoint point = GeoPoint.ofScore(candidate.score());
    if (polygon == null ? shape.contains(center, point) : polygon.contains(point)) {
      if (count == 0 || hits.size() < count) {
        context.db().allowance().charge(candidate.member().length + 128L * details.size());
      } else if (hits.size() >= 2 * count) {
        keepBest(hits);
      }
      hits.add(
          new Hit(candidate.member(), candidate.score(), center.metersTo(point) / shape.unit()));
    }
    return true;
  }

  private void keepBest(List<Hit> hits) {
    if (!order.isEmpty() || (count > 0 && !any)) {
      Comparator<Hit> nearest = Comparator.comparingDouble(Hit::distance);
      hits.sort(order.equals("desc") ? nearest.reversed() : nearest);
    }
    if (count > 0 && hits.size() > count) {
      hits.subList((int) count, hits.size()).clear();
    }
  }

  private Reply reply(Hit hit) {
    List<Reply> fields = new ArrayList<>(List.of(Reply.bulk(hit.member)));
    if (details.contains("withdist")) {
      fields.add(Reply.bulk(GeoPoint.fixed(hit.distance, 4)));
    }
    if (details.contains("withhash")) {
      fields.add(Reply.of((long) hit.score));
    }
    if (details.contains("withcoord")) {
      fields.add(GeoPoint.ofScore(hit.score).reply());
    }
    return details.isEmpty() ? fields.getFirst() : Reply.array(fields);
  }
}

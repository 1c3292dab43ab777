package dev.varve.server.redis.session;

import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Texts;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The subcommands of `CLIENT` for client-side caching.
final class TrackingCommands {
  /// Every write is compared with every prefix.
  private static final int PREFIXES_MAX = 1024;

  private TrackingCommands() {}

  static void addTo(CommandTable table) {
    String traits = "noscript @connection";
    table.add(
        "client|tracking ON|OFF [REDIRECT id] [PREFIX prefix ...] [BCAST] [OPTIN] [OPTOUT]"
            + " [NOLOOP]",
        -3,
        traits,
        "Turns invalidation messages on or off.",
        TrackingCommands::tracking);
    table.add(
        "client|caching YES|NO",
        3,
        traits,
        "Decides whether the keys of the next command are tracked.",
        TrackingCommands::caching);
    table.add(
        "client|getredir",
        2,
        traits,
        "Returns the id of the connection that receives invalidations.",
        (call, _) -> Reply.of(redirect(call.session)));
    table.add(
        "client|trackinginfo",
        2,
        traits,
        "Describes the connection's tracking.",
        (call, _) -> describe(call.session));
  }

  static long redirect(ClientSession session) {
    return session.tracker == null ? -1 : session.tracker.redirect;
  }

  private static Reply tracking(Call call, Args args) {
    long redirect = 0;
    Set<String> options = new HashSet<>();
    List<String> prefixes = new ArrayList<>();
    for (int i = 3; i < args.size(); i++) {
      switch (args.word(i)) {
        case "bcast", "optin", "optout", "noloop" -> options.add(args.word(i));
        case "prefix" -> prefixes.add(args.text(++i));
        case "redirect" -> {
          if (redirect != 0) {
            throw error("A client can only redirect to a single other client");
          }
          redirect = args.integer(++i);
          if (!call.service.sessions.containsKey(redirect)) {
            throw error("The client ID you want redirect to does not exist");
          }
        }
        default -> throw syntax();
      }
    }
    if (args.is(2, "off")) {
      call.service.tracking.disable(call.session);
      return Reply.OK;
    }
    if (!args.is(2, "on")) {
      throw syntax();
    }
    if (!options.contains("bcast") && !prefixes.isEmpty()) {
      throw error("PREFIX option requires BCAST mode to be enabled");
    }
    Tracker.Mode mode = mode(call.session.tracker, options);
    checkPrefixes(prefixes, call.service.tracking.prefixesOf(call.session));
    call.service.tracking.enable(
        call.session,
        new Tracker(mode, redirect, options.contains("noloop")),
        mode == Tracker.Mode.BCAST && prefixes.isEmpty() ? List.of("") : prefixes);
    return Reply.OK;
  }

  private static Tracker.Mode mode(@Nullable Tracker old, Set<String> options) {
    String suffix =
        " before disabling tracking for this client, and then re-enabling it with a different"
            + " mode.";
    boolean broadcast = options.contains("bcast");
    boolean optIn = options.contains("optin");
    boolean optOut = options.contains("optout");
    if (old != null && broadcast != (old.mode == Tracker.Mode.BCAST)) {
      throw error("You can't switch BCAST mode on/off" + suffix);
    }
    if (broadcast && (optIn || optOut)) {
      throw error("OPTIN and OPTOUT are not compatible with BCAST");
    }
    if (optIn && optOut) {
      throw error("You can't specify both OPTIN mode and OPTOUT mode");
    }
    if (old != null
        && ((optIn && old.mode == Tracker.Mode.OPTOUT)
            || (optOut && old.mode == Tracker.Mode.OPTIN))) {
      throw error("You can't switch OPTIN/OPTOUT mode" + suffix);
    }
    return broadcast
        ? Tracker.Mode.BCAST
        : optIn ? Tracker.Mode.OPTIN : optOut ? Tracker.Mode.OPTOUT : Tracker.Mode.DEFAULT;
  }

  private static void checkPrefixes(List<String> added, Set<String> existing) {
    if (added.size() + existing.size() > PREFIXES_MAX) {
      throw error("a client tracks at most " + PREFIXES_MAX + " prefixes");
    }
    for (int i = 0; i < added.size(); i++) {
      String prefix = added.get(i);
      existing.forEach(other -> checkApart(prefix, other, "an existing"));
      added
          .subList(i + 1, added.size())
          .forEach(other -> checkApart(prefix, other, "another provided"));
    }
  }

  private static void checkApart(String prefix, String other, String kind) {
    if (prefix.startsWith(other) || other.startsWith(prefix)) {
      throw error(
          "Prefix '%s' overlaps with %s prefix '%s'. Prefixes for a single client must not overlap."
              .formatted(prefix, kind, other));
    }
  }

  private static Reply caching(Call call, Args args) {
    Tracker tracker = call.session.tracker;
    if (tracker == null) {
      throw error(
          "CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    }
    Tracker.Mode needed =
        switch (args.word(2)) {
          case "yes" -> Tracker.Mode.OPTIN;
          case "no" -> Tracker.Mode.OPTOUT;
          default -> throw syntax();
        };
    if (tracker.mode != needed) {
      throw error(
          "CLIENT CACHING %s is only valid when tracking is enabled in %s mode."
              .formatted(args.word(2).toUpperCase(Locale.ROOT), needed));
    }
    tracker.overridden = true;
    return Reply.OK;
  }

  private static Reply describe(ClientSession session) {
    Tracker tracker = session.tracker;
    List<String> flags = new ArrayList<>(List.of(tracker == null ? "off" : "on"));
    if (tracker != null) {
      if (tracker.mode != Tracker.Mode.DEFAULT) {
        flags.add(Texts.lower(tracker.mode));
      }
      if (tracker.overridden) {
        flags.add(tracker.mode == Tracker.Mode.OPTIN ? "caching-yes" : "caching-no");
      }
      if (tracker.noLoop) {
        flags.add("noloop");
      }
      if (tracker.redirectBroken) {
        flags.add("broken_redirect");
      }
    }
    return new Fields()
        .put("flags", new Reply.SetOf(Texts.items(flags.toArray())))
        .put("redirect", redirect(session))
        .put(
            "prefixes", Texts.bulks(session.service.tracking.prefixesOf(session).stream().sorted()))
        .toMap();
  }
}

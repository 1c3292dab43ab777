package dev.varve.server.redis.admin;

import dev.varve.server.auth.Denial;
import dev.varve.server.auth.Selector;
import dev.varve.server.auth.User;
import dev.varve.server.command.Args;
import dev.varve.server.command.Category;
import dev.varve.server.command.Fields;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.login.SqlPrincipal;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.ClientSession;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.RedisService;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.NotCommittedException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The subcommands of `ACL`.
final class AclCommands {
  private static final SecureRandom RANDOM = new SecureRandom();

  private AclCommands() {}

  static void addTo(CommandTable table) {
    table.addStored(
        "acl|setuser username [rule ...]",
        -3,
        "admin no_multi skip_slowlog audit:3",
        Keys.NONE,
        "Creates or changes a user, durably.",
        (call, args) -> setUser(call, args.text(2), joinSelectors(Texts.from(args, 3))));
    table.addStored(
        "acl|deluser username [username ...]",
        -3,
        "admin no_multi audit:32",
        Keys.NONE,
        "Deletes users and closes their connections.",
        AclCommands::deleteUsers);
    table.addStored(
        "acl|getuser username", 3, "admin", Keys.NONE, "Describes a user.", AclCommands::getUser);
    table.addStored(
        "acl|list",
        2,
        "admin",
        Keys.NONE,
        "Returns the rules of all users.",
        (call, _) ->
            Texts.bulks(
                call.service.users.all().stream()
                    .map(user -> "user " + user.name() + " " + String.join(" ", user.rules()))));
    table.addStored(
        "acl|users",
        2,
        "admin",
        Keys.NONE,
        "Lists the user names.",
        (call, _) -> Texts.bulks(call.service.users.all().stream().map(User::name)));
    table.addStored(
        "acl|save",
        2,
        "admin",
        Keys.NONE,
        "Succeeds; users are always stored.",
        (_, _) -> Reply.OK);
    table.add(
        "acl|whoami",
        2,
        "",
        "Returns the connection's user.",
        (call, _) -> Reply.bulk(call.session.user));
    table.add(
        "acl|cat [category]",
        -2,
        "",
        "Lists the categories, or the commands in one.",
        AclCommands::categories);
    table.add(
        "acl|genpass [bits]",
        -2,
        "",
        "Returns a random password.",
        (_, args) -> generatePassword(args.size() == 2 ? 256 : args.integer(2)));
    table.add(
        "acl|dryrun username command [arg ...]",
        -4,
        "admin skip_slowlog",
        "Tests whether a user may run a command.",
        AclCommands::dryRun);
    table.add(
        "acl|log [count|RESET]",
        -2,
        "admin",
        "Lists recent denials and failed logins.",
        AclCommands::log);
  }

  /// Joins a selector that spans several arguments, such as `(+get` and `~a*)`.
  private static List<String> joinSelectors(List<String> words) {
    List<String> rules = new ArrayList<>();
    for (int start = 0, end = 0; start < words.size(); start = ++end) {
      while (words.get(start).startsWith("(") && !words.get(end).endsWith(")")) {
        if (++end == words.size()) {
          throw CommandException.error(
              "Unmatched parenthesis in acl selector starting at '" + words.get(start) + "'.");
        }
      }
      rules.add(String.join(" ", words.subList(start, end + 1)));
    }
    return rules;
  }

  static Reply setUser(Call call, String name, List<String> rules) {
    RedisService service = call.service;
    Supplier<List<String>> hashing = service.users.hashing(name, rules);
    boolean existed = service.users.find(name) != null;
    return call.offload(
        service.sql.workers(),
        () -> {
          if (!existed) {
            service.sql.retire(SqlPrincipal.sqlName(name));
          }
          return CompletableFuture.supplyAsync(hashing, service.server.passwordWorker).join();
        },
        hashed -> {
          if (existed && service.users.find(name) == null) {
            throw new NotCommittedException("the user was deleted meanwhile");
          }
          User user = service.users.update(name, hashed, service.commands::contains);
          disconnect(
              call, session -> session.user.equals(name) && !service.pubSub.permits(user, session));
          return Reply.OK;
        });
  }

  private static Reply deleteUsers(Call call, Args args) {
    Set<String> names = new HashSet<>(Texts.from(args, 2));
    if (names.contains(User.DEFAULT)) {
      throw CommandException.error("The 'default' user cannot be removed");
    }
    names.removeIf(name -> !call.service.users.delete(name));
    disconnect(call, session -> names.contains(session.user));
    return Reply.of(names.size());
  }

  private static void disconnect(Call call, Predicate<ClientSession> affected) {
    call.service.sessions.values().stream()
        .filter(affected)
        .forEach(session -> session.kill(call.session));
  }

  private static Reply getUser(Call call, Args args) {
    User user = call.service.users.find(args.text(2));
    if (user == null) {
      return Reply.NULL;
    }
    Fields fields =
        new Fields()
            .put("flags", new Reply.SetOf(Texts.items(user.flags().toArray())))
            .put("passwords", Texts.bulks(user.passwordHashes().stream()));
    List<Reply> others =
        user.selectors().stream()
            .skip(1)
            .map(selector -> describe(selector, new Fields()).toMap())
            .toList();
    return describe(user.selectors().getFirst(), fields)
        .put("selectors", Reply.array(others))
        .toMap();
  }

  private static Fields describe(Selector selector, Fields fields) {
    return fields
        .put("commands", selector.commandRules())
        .put("keys", selector.keyRules())
        .put("channels", selector.channelRules());
  }

  private static Reply categories(Call call, Args args) {
    List<String> names = Arrays.stream(Category.values()).map(Texts::lower).toList();
    if (args.size() == 2) {
      return Texts.bulks(names.stream());
    }
    if (!names.contains(args.word(2))) {
      throw CommandException.error("Unknown category '" + args.text(2) + "'");
    }
    return Introspection.inCategory(call.service.commands, args.word(2));
  }

  private static Reply generatePassword(long bits) {
    if (bits < 1 || bits > 4096) {
      throw CommandException.error(
          "ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to 4096");
    }
    byte[] random = new byte[Math.ceilDiv((int) bits, 8)];
    RANDOM.nextBytes(random);
    return Reply.bulk(HexFormat.of().formatHex(random).substring(0, Math.ceilDiv((int) bits, 4)));
  }

  private static Reply dryRun(Call call, Args args) {
    User user = call.service.users.find(args.text(2));
    Args tried = new Args(args.from(3).toArray(byte[][]::new));
    CommandTable.Entry entry = call.service.commands.find(tried);
    if (user == null) {
      throw CommandException.error("User '" + args.text(2) + "' not found");
    } else if (entry == null) {
      throw CommandException.error("Command '" + args.text(3) + "' not found");
    } else if (!entry.command().accepts(tried.size())) {
      throw CommandException.arity(entry.name());
    }
    Denial denial = user.check(entry.command(), tried);
    return denial == null ? Reply.OK : Reply.bulk(denial.detail(user.name()));
  }

  private static Reply log(Call call, Args args) {
    if (args.is(2, "reset")) {
      call.service.denials.clear();
      call.session.audit("admin", "ACL LOG RESET", "ok");
      return Reply.OK;
    }
    return call.service.denials.newest(args.size() == 2 ? 10 : Math.max(0, args.integer(2)));
  }
}

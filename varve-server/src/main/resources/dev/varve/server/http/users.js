// Lists, creates, changes and deletes users through the ACL commands.
import { login, pairs, run, text, toBinary } from "./api.js";
import { reportPage } from "./page.js";
import { ask, badge, button, card, element, field, note, select, table } from "./view.js";

const PRESETS = [
  ["+@all -@dangerous +sql ~* &*", "Application: all keys, and SQL as granted"],
  ["+@read +@connection -@dangerous %R~*", "Read-only: all keys"],
  ["+sql +@connection", "SQL only, as granted"],
  ["+varve|stats", "Metrics only"],
  ["+@all ~* &*", "Administrator"],
];
const RESET_PERMISSIONS = ["resetkeys", "resetchannels", "clearselectors", "-@all"];

const fields = (reply) => Object.fromEntries(pairs(reply));
const selectorRules = ({ commands, keys, channels }) => [commands, keys, channels].filter(Boolean).map(text).join(" ");

async function readUsers() {
  const [listed] = await run(0, ["ACL", "USERS"]);
  const names = listed.filter((name) => typeof name === "string");
  const users = [];
  for (let i = 0; i < names.length; i += 50) {
    const some = names.slice(i, i + 50);
    const replies = await run(0, ...some.map((name) => ["ACL", "GETUSER", name]));
    replies.forEach((reply, j) => {
      if (!reply) return; // It was deleted meanwhile.
      const user = fields(reply);
      users.push({
        name: some[j],
        enabled: user.flags.includes("on"),
        open: user.flags.includes("nopass"),
        passwords: user.passwords.length,
        rules: [selectorRules(user), ...user.selectors.map((each) => `(${selectorRules(fields(each))})`)].join(" "),
      });
    });
  }
  return users;
}

function edit(user, users) {
  const name = element("input", { value: user ? text(user.name) : "", required: true, disabled: !!user, autocomplete: "off" });
  const password = element("input", {
    type: "password", required: !user, autocomplete: "new-password", placeholder: user ? "Unchanged" : "",
  });
  const rules = element("textarea.code", { value: user?.rules ?? PRESETS[0][0], rows: 2, spellcheck: false });
  const preset = select([...PRESETS, ["", "Custom"]], user ? "" : rules.value, (value) => (rules.value = value || rules.value));
  rules.oninput = () => (preset.value = "");
  const enabled = element("input", { type: "checkbox", checked: user?.enabled ?? true });
  const own = user && text(user.name) === login.user;
  return ask(user ? `Edit ${text(user.name)}` : "New user", [
    field("Name", name),
    field("Password", password),
    field("Permissions", preset),
    field("ACL rules", rules),
    element("label.check", enabled, "May log in"),
    note(own ? "This is your own user: a change can sign you out or lock you out." : "Privileges on tables are given with GRANT in SQL."),
  ], "Save", () => {
    const target = user?.name ?? toBinary(name.value);
    if (!user && users.some((each) => each.name === target)) throw new Error("A user with this name exists.");
    return run(0, ["ACL", "SETUSER", target, enabled.checked ? "on" : "off",
      ...(password.value ? ["resetpass", `>${toBinary(password.value)}`] : []),
      ...(rules.value === user?.rules ? [] : [...RESET_PERMISSIONS, ...toBinary(rules.value).split(/[ \n\t]+/).filter(Boolean)])]);
  });
}

const remove = ({ name }) => ask(`Delete ${text(name)}?`, [note("The user's connections are closed.")], "Delete",
  () => run(0, ["ACL", "DELUSER", name]));

export const showUsers = reportPage("users", async (refresh) => {
  const users = await readUsers();
  const action = (label, change, kind) => button(label, async () => (await change()) && refresh(), kind);
  return [card("Users", [action("New user", () => edit(undefined, users), "primary")],
    table(["Name", "State", "Password", "Permissions", ""], users.map((user) => [
      text(user.name),
      user.enabled ? badge("enabled", "good") : badge("disabled"),
      user.open ? badge("not required", "warn") : user.passwords ? "set" : "none",
      element("pre", user.rules),
      element("div.bar.actions", action("Edit", () => edit(user, users)), user.name !== "default" && action("Delete", () => remove(user))),
    ])))];
});

// Navigation, sign-in, theme and polling.
import { login, resume, signIn, signOut } from "./api.js";
import { showBackups, updateBackups } from "./backups.js";
import { drawCluster } from "./cluster.js";
import { showConsole } from "./console.js";
import { showDevices } from "./devices.js";
import { showHealth } from "./health.js";
import { showKeys } from "./keys.js";
import "./load.js";
import { drawOverview, showOverview } from "./overview.js";
import { showQueries } from "./queries.js";
import { showAdvice, showClients, showSlowLog, showStatements } from "./reports.js";
import { showSql } from "./sql.js";
import { readProblems, requireStatus, status } from "./status.js";
import { showStorage } from "./storage.js";
import { showReplication } from "./replication.js";
import { showUsers } from "./users.js";
import { browserStore, byId, handler, settlesWithin, showProblem } from "./view.js";

const POLL_MILLIS = 2000;
const PATIENCE_MILLIS = 5000;
const showCluster = async () => drawCluster(await requireStatus());

/** Each page's function for showing it, and for updating it while it is visible. */
const PAGES = {
  overview: [showOverview, drawOverview],
  health: [showHealth, showHealth.update],
  sql: [showSql],
  load: [() => {}],
  keys: [showKeys],
  console: [showConsole],
  statements: [showStatements, showStatements.update],
  queries: [showQueries],
  clients: [showClients],
  slowlog: [showSlowLog],
  devices: [showDevices, showDevices.update],
  replication: [showReplication, showReplication.update],
  users: [showUsers],
  backups: [showBackups, updateBackups],
  storage: [showStorage, showStorage.update],
  advice: [showAdvice],
  cluster: [showCluster, showCluster],
};
const main = document.querySelector("main");
let current;
let timer;
let updating;

function showState(textContent, ready) {
  Object.assign(byId("state"), { textContent, title: textContent, className: ready ? "ready" : "" });
}

async function poll() {
  clearTimeout(timer);
  if (main.hidden) return;
  if (!document.hidden) {
    try {
      const reading = readProblems();
      if (!(await settlesWithin(reading, PATIENCE_MILLIS))) showState("Not responding");
      const problems = await reading;
      showState(problems.length ? `Not ready: ${problems.join("; ")}` : "Ready", !problems.length);
      document.querySelector("nav a[href='#cluster']").hidden = !status?.layout;
    } catch (error) {
      if (error.status !== 401) showState("Not responding");
    }
    // A failure here was shown when the page was opened, or is shown as the state. A page that
    // hangs must not hold up the state.
    updating ??= Promise.resolve().then(PAGES[current]?.[1]).catch(() => {}).then(() => (updating = undefined));
  }
  clearTimeout(timer);
  timer = setTimeout(poll, POLL_MILLIS);
}

function navigate() {
  if (main.hidden) return undefined;
  const [given, query] = location.hash.slice(1).split("?");
  const hash = given === "sync" ? "replication" : given; // Bookmarks may have the page's former name.
  current = Object.hasOwn(PAGES, hash) ? hash : "overview";
  for (const link of document.querySelectorAll("nav a")) {
    const name = link.hash.slice(1);
    link.ariaCurrent = name === current ? "page" : null;
    byId(`page-${name}`).hidden = name !== current;
    if (name === current) {
      document.title = `${link.textContent} · Varve`;
      link.scrollIntoView({ block: "nearest", inline: "nearest" });
    }
  }
  // A reload must not repeat what the parameters ask for.
  if (query) history.replaceState(null, "", `#${current}`);
  return PAGES[current][0](new URLSearchParams(query));
}

function showLogin(shown) {
  byId("login").hidden = !shown;
  main.hidden = document.querySelector("nav").hidden = shown;
  const anonymous = login?.open && login.user === "default";
  byId("logout").hidden = shown || anonymous;
  byId("switch").hidden = shown || !anonymous;
  byId("login-cancel").hidden = !login;
  byId("whoami").textContent = shown ? "" : login.user;
  if (shown) {
    showState("Signed out");
    byId("password").focus();
  }
}

async function start() {
  try {
    await resume();
  } catch (error) {
    if (error.status === 401) return showLogin(true);
    showState("Not responding");
    setTimeout(handler(start), POLL_MILLIS);
    throw error;
  }
  showLogin(false);
  poll();
  return navigate();
}

function setTheme(theme) {
  document.documentElement.style.colorScheme = theme ?? "";
  dispatchEvent(new Event("theme"));
}

const systemDark = matchMedia("(prefers-color-scheme: dark)");
systemDark.onchange = () => setTheme(browserStore.get("theme"));
byId("theme").onclick = () => {
  // Returning to the system's theme follows the system again.
  const opposite = systemDark.matches ? "light" : "dark";
  const theme = document.documentElement.style.colorScheme === opposite ? undefined : opposite;
  browserStore.set("theme", theme);
  setTheme(theme);
};
setTheme(browserStore.get("theme"));

addEventListener("signedout", () => main.hidden || showLogin(true));
document.addEventListener("visibilitychange", poll);
window.onhashchange = handler(navigate);
byId("problem").lastChild.onclick = () => showProblem("");
byId("switch").onclick = () => showLogin(true);
byId("logout").onclick = byId("login-cancel").onclick = () => signOut().catch(() => {}).then(() => location.reload());
byId("login").onsubmit = async (event) => {
  event.preventDefault();
  try {
    await signIn(byId("user").value, byId("password").value);
    location.reload(); // Nothing of an earlier user stays on the page.
  } catch (error) {
    byId("login-problem").textContent = error.message.startsWith("WRONGPASS")
      ? "The user name or password is wrong, or the user is disabled." : error.message;
    byId("password").select();
  }
};
handler(start)();

// Navigation, sign-in and polling.
import { signIn } from "./api.js";
import { drawCluster } from "./cluster.js";
import { showConsole } from "./console.js";
import { showKeys } from "./keys.js";
import { refreshStatus, status } from "./overview.js";
import { showAdvice, showClients, showSlowLog } from "./reports.js";
import { showSql } from "./sql.js";
import { byId, handler } from "./view.js";

const POLL_MILLIS = 1000;
const PAGES = {
  overview: requireStatus,
  cluster: requireStatus,
  keys: showKeys,
  console: showConsole,
  sql: showSql,
  clients: showClients,
  slowlog: showSlowLog,
  advice: showAdvice,
};
let timer;

/** Why the user may not read the status. Polling stops, as it would use up login attempts. */
let denial;

function requireStatus() {
  if (denial) throw denial;
}

function showState(textContent) {
  Object.assign(byId("state"), { textContent, className: textContent === "Ready" ? "ready" : "" });
}

async function poll() {
  denial = undefined;
  try {
    await refreshStatus();
    drawCluster(status);
    showState(status.problems.length ? `Not ready: ${status.problems.join("; ")}` : "Ready");
  } catch (error) {
    const reason = { 401: "Signed out", 403: "No access to statistics" }[error.status];
    showState(reason ?? "Not responding");
    if (reason) denial = error;
  }
  clearTimeout(timer);
  if (!denial) timer = setTimeout(poll, POLL_MILLIS);
}

function navigate() {
  if (denial?.status === 401) throw denial;
  const current = Object.keys(PAGES).find((name) => location.hash === `#${name}`) ?? "overview";
  for (const link of document.querySelectorAll("nav a")) {
    const name = link.hash.slice(1);
    link.setAttribute("aria-current", name === current);
    byId(`page-${name}`).hidden = name !== current;
  }
  return PAGES[current]();
}

const start = () => poll().then(navigate);

window.onhashchange = handler(navigate);
byId("logout").onclick = () => location.reload();
byId("login").onsubmit = handler(() => {
  signIn(byId("user").value, byId("password").value);
  byId("password").value = "";
  return start();
});
handler(start)();

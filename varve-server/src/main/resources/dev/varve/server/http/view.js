// Builds elements and formats values. Text always becomes text nodes, never markup.
export const byId = (id) => document.getElementById(id);

/** Creates an element from "tag.class.class". A plain object among the children sets properties. */
export function element(name, ...children) {
  const [tag, ...classes] = name.split(".");
  const node = document.createElement(tag);
  node.classList.add(...classes);
  for (const child of children) {
    if (child?.constructor === Object) Object.assign(node, child);
    else if (child || child === 0) node.append(child);
  }
  return node;
}

/** Replaces a node's children, leaving out those that are absent. */
export const fill = (node, ...children) => node.replaceChildren(...children.filter(Boolean));

export const note = (...children) => element("p.note", ...children);
export const badge = (text, kind) => element(kind ? `span.badge.${kind}` : "span.badge", text);
export const link = (text, href) => element("a", { href }, text);
export const failure = (error) => element("p.error", { role: "alert" }, error.message);
export const loading = (text = "Loading…") => element("p.loading", { role: "status" }, text);
export const empty = (title, ...children) => element("div.empty", element("strong", title), note(...children));
export const field = (label, control) => element("label.field", element("span", label), control);

/** A button that ignores clicks while its action runs, and shows the action's failure. */
export function button(label, action, kind) {
  const node = element(kind ? `button.${kind}` : "button", { type: "button" }, label);
  node.onclick = handler(async (event) => {
    event.stopPropagation();
    if (node.ariaBusy === "true") return;
    node.ariaBusy = "true";
    try {
      await action();
    } finally {
      node.ariaBusy = null;
    }
  });
  return node;
}

/** A drop-down list of [value, label] pairs. */
export function select(options, value, onchange) {
  const node = element("select", ...options.map(([each, label]) => new Option(label, each)));
  node.value = value;
  node.onchange = () => onchange?.(node.value);
  return node;
}

export function card(title, actions, ...children) {
  return element("div.card", element("div.bar.heading", element("h2", title), ...actions), ...children);
}

/** A heading that starts with ">" aligns its column to the right. On a phone, a wide row becomes a block. */
export function table(headings, rows, emptyText = "Empty.") {
  if (rows.length === 0) return note(emptyText);
  const labels = headings.map((each) => each.replace?.(/^>/, "") ?? each);
  const isWide = labels.every((each) => typeof each === "string") && (labels.length > 3 || labels.at(-1) === "");
  function cell(tag, i, content) {
    const node = element(labels[i] === headings[i] ? tag : `${tag}.number`, content);
    if (isWide) node.dataset.heading = labels[i];
    return node;
  }
  return element("div.scroll", element(isWide ? "table.records" : "table",
    element("thead", element("tr", ...labels.map((each, i) => cell("th", i, each)))),
    element("tbody", ...rows.map((cells) => element("tr", ...cells.map((each, i) => cell("td", i, each)))))));
}

/** Opens a modal dialog, which removes itself when it closes. */
export function dialog(title, ...children) {
  const close = element("button.quiet", { type: "button", ariaLabel: "Close", onclick: () => node.close() }, "×");
  const node = element("dialog", { ariaLabel: title }, element("h2", title), ...children, close);
  node.addEventListener("close", () => node.remove());
  document.body.append(node);
  node.showModal();
  return node;
}

/**
 * Asks for input or consent, and resolves to whether `action` ran. Its failure keeps the dialog open.
 * While it runs, the dialog stays, and Cancel calls `stop(ended)` if there is one.
 */
export function ask(title, children, verb, action = () => {}, stop = undefined) {
  const problem = element("p.error", { role: "alert" });
  const confirm = element(/^(Delete|Disconnect)/.test(verb) ? "button.danger" : "button.primary", verb);
  const cancel = button("Cancel", () => (running ? stop?.(running) : node.close()));
  const form = element("form.stack", ...children, problem, element("div.bar.actions", cancel, confirm));
  const node = dialog(title, form);
  let running;
  node.oncancel = node.lastChild.onclick = (event) => {
    event.preventDefault();
    cancel.click();
  };
  return new Promise((resolve) => {
    node.addEventListener("close", () => Promise.resolve(running).then(() => resolve(false)));
    async function perform() {
      try {
        await action();
        resolve(true);
        node.close();
      } catch (error) {
        if (node.open) problem.textContent = error.message;
        else showProblem(error.message);
      }
    }
    form.onsubmit = async (event) => {
      event.preventDefault();
      if (running) return;
      problem.textContent = "";
      confirm.ariaBusy = "true";
      cancel.ariaDisabled = !stop;
      await (running = perform());
      running = confirm.ariaBusy = cancel.ariaDisabled = null;
    };
  });
}

/** Resolves to whether a promise settles within a time. */
export const settlesWithin = (promise, millis) =>
  Promise.race([promise.then(() => true, () => true), new Promise((resolve) => setTimeout(resolve, millis, false))]);

/** Repeats `stop` until some work has `ended`, because a request to stop can overtake the one that starts it. */
export async function insist(stop, ended) {
  do await stop();
  while (!(await settlesWithin(ended, 300)));
}

function scaled(value, base, units) {
  const size = Math.abs(value);
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, size)) / Math.log2(base)));
  return Number((value / base ** power).toPrecision(3)) + units[power];
}

export const count = (value) => Math.round(value).toLocaleString("en");
export const plural = (value, noun) => `${count(value)} ${noun}${Number(value) === 1 ? "" : "s"}`;
export const compact = (value) => scaled(value, 1000, ["", "k", "M", "G"]);
export const bytes = (value) => scaled(value, 1024, [" B", " KiB", " MiB", " GiB", " TiB"]);
export const dateTime = (time) => new Date(time).toLocaleString("sv");
export const shorten = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);

export function duration(seconds) {
  const [unit, name] = [[86400, " d"], [3600, " h"], [60, " min"]].find(([each]) => seconds >= 2 * each) ?? [];
  return unit ? Number((seconds / unit).toPrecision(3)) + name : scaled(seconds * 1e6, 1000, [" µs", " ms", " s"]);
}

export function showProblem(text) {
  byId("problem").firstChild.textContent = text;
  byId("problem").hidden = !text;
}

/** Wraps an event handler so that its failure is shown on the page. */
export const handler = (action) => async (event) => {
  event?.preventDefault();
  showProblem("");
  try {
    await action(event);
  } catch (error) {
    if (error.status !== 401) showProblem(error.message);
  }
};

/** Keeps JSON values in a browser store, which may be disabled or full. */
function keeper(name) {
  return {
    get(key) {
      try {
        return JSON.parse(window[name].getItem(`varve.${key}`)) ?? undefined;
      } catch {
        return undefined;
      }
    },
    set(key, value) {
      try {
        window[name].setItem(`varve.${key}`, JSON.stringify(value ?? null));
      } catch {
        // The page works without the value.
      }
    },
  };
}

export const tabStore = keeper("sessionStorage");
export const browserStore = keeper("localStorage");

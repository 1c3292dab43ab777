// A tree that works with the mouse and the arrow keys.
import { element, fill, handler } from "./view.js";

/**
 * Shows nodes in `root`. A node has an `id`, a `label()` that returns its contents, and optionally
 * `children()`, which may be asynchronous, `open` for its initial state, and `activate()`.
 */
export function createTree(root) {
  const toggled = new Map();
  let roots = [];
  let rows = [];
  let focusedId;
  let selectedId;
  let generation = 0;
  const isOpen = (node) => !!node.children && (toggled.get(node.id) ?? !!node.open);

  async function flatten(nodes, level, out) {
    for (const node of nodes) {
      out.push({ node, level });
      if (isOpen(node)) await flatten(node.loaded ??= await node.children(), level + 1, out);
    }
    return out;
  }

  async function draw() {
    const own = ++generation;
    const visible = await flatten(roots, 1, []);
    if (own !== generation) return;
    const hadFocus = root.contains(document.activeElement);
    rows = visible;
    root.replaceChildren();
    rows.forEach((row) => root.append(row.element = drawRow(row)));
    const focused = rows.find((row) => row.node.id === focusedId) ?? rows[0];
    if (focused) focused.element.tabIndex = 0;
    if (hadFocus) focused?.element.focus();
  }

  function drawRow({ node, level }) {
    const twist = element("span.twist", { ariaHidden: "true" });
    const row = element("div.node", { role: "treeitem", tabIndex: -1, ariaLevel: level }, twist, ...node.label());
    row.ariaExpanded = node.children ? isOpen(node) : null;
    row.ariaSelected = node.id === selectedId;
    row.style.paddingLeft = `${14 * level - 10}px`;
    row.onclick = handler((event) => (event.target === twist && node.children ? toggle(node) : activate(node)));
    row.onfocus = () => {
      focusedId = node.id;
      root.querySelector("[tabindex='0']")?.setAttribute("tabindex", -1);
      row.tabIndex = 0;
    };
    return row;
  }

  async function toggle(node) {
    if (!isOpen(node)) node.loaded ??= await node.children();
    toggled.set(node.id, !isOpen(node));
    await draw();
  }

  function activate(node) {
    if (!node.activate) return node.children && toggle(node);
    selectedId = node.id;
    rows.forEach((row) => (row.element.ariaSelected = row.node === node));
    return node.activate();
  }

  root.classList.add("tree");
  root.onkeydown = (event) => {
    const at = rows.findIndex((row) => row.element === event.target);
    if (at < 0) return;
    const { node, level } = rows[at];
    const go = (index) => rows[index]?.element.focus();
    const action = {
      ArrowDown: () => go(at + 1),
      ArrowUp: () => go(at - 1),
      Home: () => go(0),
      End: () => go(rows.length - 1),
      ArrowRight: () => node.children && (isOpen(node) ? go(at + 1) : toggle(node)),
      ArrowLeft: () => (isOpen(node) ? toggle(node) : go(rows.findLastIndex((row, i) => i < at && row.level < level))),
      Enter: () => activate(node),
    }[event.key];
    if (action) handler(action)(event);
  };

  return {
    show(nodes) {
      root.role = "tree";
      roots = nodes;
      return draw();
    },
    /** Shows an empty, loading or error state instead. */
    message(...children) {
      generation++;
      root.role = null;
      rows = [];
      fill(root, ...children);
    },
  };
}

// The pages that show a report and may be refreshed.
import { isOutage } from "./api.js";
import { byId, button, element, failure, fill, loading } from "./view.js";

/**
 * Returns a function that shows the cards from `render(show)`. Its `update` does the same for a
 * poll, except after a refusal or while the user works in the page, and keeps what has not changed.
 */
export function reportPage(name, render) {
  const page = byId(`page-${name}`);
  let refused = false;
  async function show(onlyChanges) {
    if (!page.firstChild) fill(page, element("div.card", loading()));
    const focused = [...page.querySelectorAll("button")].indexOf(document.activeElement);
    try {
      const cards = (await render(() => show())).filter(Boolean);
      refused = false;
      if (onlyChanges === true && cards.map((card) => card.textContent).join("") === page.textContent) return;
      const scrolled = [...page.querySelectorAll(".scroll")].map((each) => each.scrollLeft);
      fill(page, ...cards);
      page.querySelectorAll(".scroll").forEach((each, i) => (each.scrollLeft = scrolled[i] ?? 0));
    } catch (error) {
      refused = !isOutage(error);
      fill(page, element("div.card", failure(error), button("Try again", show)));
    }
    if (onlyChanges !== true && document.activeElement === document.body) page.querySelectorAll("button")[focused]?.focus();
  }
  show.update = () => refused || page.querySelector("button:focus-visible, button:active")
    || !getSelection().isCollapsed || show(true);
  return show;
}

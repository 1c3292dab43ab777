// Shows SQL values: briefly in the grid, and whole in a row's dialog.
import { toBytes } from "./api.js";
import { isJson, isVector } from "./columns.js";
import { save } from "./download.js";
import { fromHex, imageElement, imageFormat, rawImageElement, toHex } from "./images.js";
import { isJsonDocument, jsonElement } from "./json.js";
import { button, bytes, dialog, element, shorten } from "./view.js";

const CELL_LENGTH = 200;
const DETAIL_LENGTH = 200_000;

/** A JPEG or PNG file in Base64, as JSON messages carry it. */
const BASE64_IMAGE = /^(\/9j\/|iVBORw0KGgo)[A-Za-z0-9+/]{40,}={0,2}$/;

function hexOf(column, value) {
  if (column.kind === "TEXT" && value.length % 4 === 0 && BASE64_IMAGE.test(value)) return toHex(toBytes(atob(value)));
  return column.kind === "BYTES" && value.startsWith("\\x") ? value.slice(2) : undefined;
}

function image(columns, row, index, hex, size) {
  const format = imageFormat(hex);
  if (format) return imageElement(format, () => fromHex(hex), size);
  const prefix = /^(.*)data$/.exec(columns[index].name)?.[1];
  const [width, height, step, encoding] = ["width", "height", "step", "encoding"].map((name) =>
    row[columns.findIndex((column) => column.name === prefix + name)]);
  return rawImageElement({ width: +width, height: +height, step: +step, encoding }, hex.length / 2, () => fromHex(hex), size);
}

function absent(value) {
  return element("em.note", value === null ? "NULL" : `${bytes(value.omitted)}, too large to show`);
}

export function cellContents(columns, row, index, findSimilar) {
  const [column, value] = [columns[index], row[index]];
  if (typeof value !== "string") return [absent(value)];
  const hex = hexOf(column, value);
  if (hex !== undefined) {
    return [image(columns, row, index, hex, 192) ?? element("span", shorten(value, 18), element("span.note", ` ${bytes(hex.length / 2)}`))];
  }
  if (isVector(column) && column.table) {
    return [Object.assign(button("Find similar", () => findSimilar(column, value), "link"), { tabIndex: -1 }), ` ${shorten(value, 36)}`];
  }
  return [shorten(value, CELL_LENGTH).replace(/\r?\n/g, "↵")];
}

function wholeValue(columns, row, index, findSimilar) {
  const [column, value] = [columns[index], row[index]];
  if (typeof value !== "string") return [absent(value)];
  const hex = hexOf(column, value);
  if (hex !== undefined) {
    return [
      image(columns, row, index, hex, 1600) ?? element("pre", shorten(value, 258)),
      button(`Download ${bytes(hex.length / 2)}`, () => save([fromHex(hex)], `value.${imageFormat(hex) ?? "bin"}`), "link"),
    ];
  }
  const formatted = value.length <= DETAIL_LENGTH && (isJson(column) || column.kind === "TEXT") && isJsonDocument(value);
  return [
    isVector(column) && column.table > 0 && button("Find similar", () => findSimilar(column, value)),
    formatted ? jsonElement(value) : element("pre", shorten(value, DETAIL_LENGTH)),
    value.length > DETAIL_LENGTH && button("Download the whole value", () => save([value], "value.txt"), "link"),
  ];
}

export function showRow(columns, row, findSimilar) {
  const search = (...args) => (node.close(), findSimilar(...args));
  const node = dialog("Row", element("dl.record", { tabIndex: 0 }, ...columns.flatMap((column, index) => [
    element("dt", column.name, element("span.aside", column.type)),
    element("dd", ...wholeValue(columns, row, index, search)),
  ])));
  node.classList.add("wide");
}

// Reads points, GeoJSON, and well-known text and binary. A shape is a list of parts: points, lines
// and polygons, each with `rings` of [x, y] pairs.
const NESTING_MAX = 8;
const isPair = (pair) => Array.isArray(pair) && Number.isFinite(pair[0]) && Number.isFinite(pair[1]);

function part(kind, rings) {
  if (!rings.every((ring) => ring.every(isPair))) throw new SyntaxError("not coordinates");
  return rings[0]?.length ? [{ kind, rings }] : [];
}

function geometry(type, coordinates) {
  const [, multi, single] = /^(multi)?(.*)/.exec(type.toLowerCase());
  if (multi) return coordinates.flatMap((each) => geometry(single, each));
  if (single === "point") return part("point", [[coordinates.flat()]]);
  if (single === "linestring") return part("line", [coordinates]);
  if (single === "polygon") return part("polygon", coordinates);
  throw new SyntaxError("not a geometry");
}

function geoJson(value, depth = 0) {
  const members = value.features ?? value.geometries ?? (value.type === "Feature" && [value.geometry]);
  if (!members) return geometry(value.type, value.coordinates);
  return depth < NESTING_MAX ? members.filter(Boolean).flatMap((each) => geoJson(each, depth + 1)) : [];
}

/** Turns the coordinates of each geometry into GeoJSON's arrays. */
function wellKnownText(text) {
  const geometries = text.matchAll(/((?:MULTI)?(?:POINT|LINESTRING|POLYGON))\s*(?:ZM?|M)?\s*(\([-+\d.eE\s,()]*)/gi);
  return [...geometries].flatMap(([, type, rest]) => {
    let end = 0;
    for (let depth = 0; end === 0 || (depth > 0 && end < rest.length); end++) depth += { "(": 1, ")": -1 }[rest[end]] ?? 0;
    const json = rest.slice(0, end).replace(/[^\s(),][^(),]*/g, (numbers) => JSON.stringify(numbers.trim().split(/\s+/).map(Number)));
    return geometry(type, JSON.parse(json.replaceAll("(", "[").replaceAll(")", "]")));
  });
}

/** Reads the extended form in hexadecimal, which is the text of a `geometry`. */
function wellKnownBinary(hex) {
  const view = new DataView(Uint8Array.from(hex.match(/../g), (pair) => parseInt(pair, 16)).buffer);
  let at = 0;
  const skip = (bytes) => (at += bytes) - bytes;
  const integer = () => view.getUint32(skip(4), true);
  const list = (read) => Array.from({ length: integer() }, read);
  function shape() {
    skip(1);
    const type = integer();
    if (type & 0x20000000) skip(4);
    const position = () => Array.from({ length: type >>> 31 ? 3 : 2 }, () => view.getFloat64(skip(8), true));
    switch (type & 0xff) {
      case 1: return [position()].filter(isPair).flatMap((pair) => part("point", [[pair]]));
      case 2: return part("line", [list(position)]);
      case 3: return part("polygon", list(() => list(position)));
      default: return list(shape).flat();
    }
  }
  return shape();
}

/** Returns a value's parts, or null if it is no shape. */
export function parseShape(text, { kind, type }) {
  if (typeof text !== "string") return null;
  try {
    const isGeometry = /^geometry(\(.*\))?$/.test(type);
    const parts = (kind === "POINT" || isGeometry) && text.startsWith("(") ? geometry("point", text.slice(1, -1).split(",").map(Number))
      : isGeometry ? wellKnownBinary(text)
      : /^\s*\{/.test(text) ? geoJson(JSON.parse(text))
      : /^(SRID=\d+;)?(MULTI|POINT|LINESTRING|POLYGON|GEOMETRYCOLLECTION)/i.test(text) ? wellKnownText(text) : [];
    return parts.length ? parts : null;
  } catch {
    return null;
  }
}

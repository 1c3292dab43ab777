// Draws stored images on a canvas. Only raster formats are recognized, and stored data never gets a
// URL that could be opened as a document.
import { element } from "./view.js";

const SIGNATURES = [
  ["png", /^89504e470d0a1a0a/], ["jpeg", /^ffd8ff/], ["gif", /^474946383[79]61/], ["webp", /^52494646.{8}57454250/],
];

/** For each encoding of a ROS image: the bytes of a pixel, and the places of red, green and blue. */
const RAW = new Map(Object.entries({
  mono8: [1, 0, 0, 0], "8UC1": [1, 0, 0, 0], rgb8: [3, 0, 1, 2], bgr8: [3, 2, 1, 0], "8UC3": [3, 2, 1, 0], rgba8: [4, 0, 1, 2], bgra8: [4, 2, 1, 0],
}));

export const toHex = (data) => Array.from(data, (byte) => byte.toString(16).padStart(2, "0")).join("");

export function fromHex(hex) {
  const digit = (i) => (hex.charCodeAt(i) & 15) + (hex.charCodeAt(i) > 64 ? 9 : 0);
  return new Uint8Array(hex.length / 2).map((_, i) => 16 * digit(2 * i) + digit(2 * i + 1));
}

/** Returns the format of the image that starts with these hexadecimal digits, or undefined. */
export const imageFormat = (hex) => SIGNATURES.find(([, signature]) => signature.test(hex.slice(0, 24)))?.[0];

/** Images are decoded one at a time, as each may be large. */
let queue = Promise.resolve();

function draw(source, size, label) {
  const canvas = element("canvas.image", { role: "img", ariaLabel: label, width: 1, height: 1 });
  queue = queue.then(async () => {
    if (!canvas.isConnected) return;
    const bitmap = await createImageBitmap(source());
    const scale = Math.min(1, size / Math.max(bitmap.width, bitmap.height));
    canvas.width = Math.max(1, bitmap.width * scale);
    canvas.height = Math.max(1, bitmap.height * scale);
    canvas.title = `${label}, ${bitmap.width} × ${bitmap.height}`;
    canvas.getContext("2d").drawImage(bitmap, 0, 0, canvas.width, canvas.height);
    bitmap.close();
  }).catch(() => canvas.replaceWith(element("span.note", `Unreadable ${label} `)));
  return canvas;
}

/** Draws a PNG, JPEG, GIF or WebP file, at most `size` pixels wide and high. */
export const imageElement = (format, read, size) =>
  draw(() => new Blob([read()], { type: `image/${format}` }), size, `${format.toUpperCase()} image`);

/** Draws the pixels of a ROS image, or returns undefined if its fields do not describe `length` bytes. */
export function rawImageElement({ width, height, step, encoding }, length, read, size) {
  const [pixel, ...places] = RAW.get(encoding) ?? [];
  if (!(width > 0 && height > 0 && step >= width * pixel && step * height === length)) return undefined;
  return draw(() => {
    const data = read();
    const image = new ImageData(width, height);
    image.data.fill(255);
    for (let y = 0, out = 0; y < height; y++) {
      for (let x = 0; x < width; x++, out += 4) {
        for (let i = 0; i < 3; i++) image.data[out + i] = data[y * step + x * pixel + places[i]];
      }
    }
    return image;
  }, size, `${encoding} image`);
}

// The drawing surface of the 2-D plot: points and shapes that can be moved, zoomed and selected.
import { axis, colour, figure, mount } from "./charts.js";
import { element } from "./view.js";

const [LEFT, BOTTOM, TOP, RIGHT] = [64, 28, 8, 16];
const HOVER_PIXELS = 12;
const CLICK_PIXELS = 4;

/** Beyond this ratio of their ranges, the axes are taken to have different units. */
const SAME_UNIT_RATIO = 10;

function bounds(items) {
  const box = [Infinity, Infinity, -Infinity, -Infinity];
  for (const { parts } of items) {
    for (const { rings } of parts) {
      for (const [x, y] of rings[0]) {
        [box[0], box[1], box[2], box[3]] = [Math.min(box[0], x), Math.min(box[1], y), Math.max(box[2], x), Math.max(box[3], y)];
      }
    }
  }
  return box[0] <= box[2] ? box : [0, 0, 1, 1];
}

function encloses(rings, x, y) {
  let inside = false;
  for (const ring of rings) {
    ring.forEach(([ax, ay], i) => {
      const [bx, by] = ring.at(i - 1);
      if (ay > y !== by > y && x < ax + ((bx - ax) * (y - ay)) / (by - ay)) inside = !inside;
    });
  }
  return inside;
}

/** An item has `parts` (see shapes.js), a `colour`, and is `faint` if a filter excludes it. */
export function createSurface({ selectArea, open, describe }) {
  const host = element("div.chart.surface", {
    tabIndex: 0, role: "application", ariaLabel: "Plot. Arrow keys move, plus and minus zoom, and Enter selects the visible area.",
  });
  const tip = element("pre.tip", { hidden: true });
  const selectButton = element("button", { type: "button", ariaPressed: false }, "Select area");
  let items = [];
  let options = {};
  let size;
  let wanted;

  /** The centre in data units, and the units of one pixel on each axis. */
  let camera;
  let drag;

  const toData = (px, py) => [camera.x + (px - size[0] / 2) * camera.dx, camera.y - (py - size[1] / 2) * camera.dy];
  const boxOf = ([ax, ay], [bx, by]) => [Math.min(ax, bx), Math.min(ay, by), Math.max(ax, bx), Math.max(ay, by)];
  const visibleBox = () => boxOf(toData(0, 0), toData(...size));

  function aim() {
    const [left, bottom, right, top] = wanted;
    const [width, height] = [right - left || top - bottom || 1, top - bottom || right - left || 1];
    let [dx, dy] = [(1.08 * width) / size[0], (1.08 * height) / size[1]];
    if (Math.max(width / height, height / width) < SAME_UNIT_RATIO) dx = dy = Math.max(dx, dy);
    camera = { x: (left + right) / 2, y: (bottom + top) / 2, dx, dy };
  }

  function paint({ ctx, bbox }) {
    const ratio = bbox.width / size[0];
    const px = (x) => bbox.left + bbox.width / 2 + ((x - camera.x) / camera.dx) * ratio;
    const py = (y) => bbox.top + bbox.height / 2 - ((y - camera.y) / camera.dy) * ratio;
    const dot = ratio * (items.length > 20_000 ? 1.5 : items.length > 2000 ? 3 : items.length > 200 ? 5 : 8);
    const trace = (ring) => ring.forEach(([x, y], i) => (i ? ctx.lineTo(px(x), py(y)) : ctx.moveTo(px(x), py(y))));
    const faint = colour("faint");
    ctx.save();
    ctx.beginPath();
    ctx.rect(bbox.left, bbox.top, bbox.width, bbox.height);
    ctx.clip();
    ctx.lineJoin = "round";
    ctx.lineWidth = ratio;
    if (options.path) {
      ctx.strokeStyle = colour("muted");
      ctx.beginPath();
      trace(items.map(({ parts }) => parts[0].rings[0][0]));
      ctx.stroke();
    }
    ctx.lineWidth = 1.5 * ratio;
    let current;
    for (const isFaint of [true, false]) {
      for (const item of items) {
        if (!!item.faint !== isFaint) continue;
        const wantedColour = isFaint ? faint : item.colour;
        if (wantedColour !== current) ctx.fillStyle = ctx.strokeStyle = current = wantedColour;
        for (const { kind, rings } of item.parts) {
          const [x, y] = rings[0][0];
          if (kind === "point" && dot < 3 * ratio) {
            ctx.fillRect(px(x) - dot / 2, py(y) - dot / 2, dot, dot);
            continue;
          }
          ctx.beginPath();
          if (kind === "point") ctx.arc(px(x), py(y), dot / 2, 0, 2 * Math.PI);
          else rings.forEach(trace);
          if (kind !== "point") ctx.stroke();
          ctx.globalAlpha = kind === "polygon" ? 0.25 : 1;
          if (kind !== "line") ctx.fill("evenodd");
          ctx.globalAlpha = 1;
        }
      }
    }
    const area = drag?.box ?? options.area;
    if (area) {
      ctx.strokeStyle = colour("text");
      ctx.setLineDash([4 * ratio, 3 * ratio]);
      ctx.strokeRect(px(area[0]), py(area[3]), px(area[2]) - px(area[0]), py(area[1]) - py(area[3]));
    }
    ctx.restore();
  }

  const chart = mount(host, (width, height) => {
    size = [Math.max(1, width - LEFT - RIGHT), Math.max(1, height - TOP - BOTTOM)];
    if (!camera?.moved) aim();
    const values = (_, ticks) => ticks.map(figure);
    // uPlot draws the axes of whatever the camera sees, and `paint` the data.
    const plot = new uPlot({
      width,
      height,
      padding: [TOP, RIGHT, 0, 0],
      legend: { show: false },
      cursor: { show: false },
      scales: {
        x: { time: false, range: () => [visibleBox()[0], visibleBox()[2]] },
        y: { range: () => [visibleBox()[1], visibleBox()[3]] },
      },
      axes: [axis({ size: BOTTOM, space: 70, values }), axis({ size: LEFT, space: 70, values })],
      series: [{}, { paths: () => null, points: { show: false } }],
      hooks: { draw: [paint] },
    }, [[0, 1], [0, 1]], host);
    return plot;
  });

  let frame;
  function redraw() {
    frame ??= requestAnimationFrame(() => {
      frame = undefined;
      if (host.isConnected) chart.plot?.setData(chart.plot.data);
    });
  }

  function move(dx, dy) {
    Object.assign(camera, { x: camera.x - dx * camera.dx, y: camera.y + dy * camera.dy, moved: true });
    redraw();
  }

  function zoom(factor, [px, py] = [size[0] / 2, size[1] / 2]) {
    // Further in, the axes would run out of digits.
    const finest = Math.max(1e-12, 1e-11 * Math.abs(camera.x), 1e-11 * Math.abs(camera.y));
    if (factor < 1 ? Math.min(camera.dx, camera.dy) < finest : camera.dx > 1e18) return;
    move(size[0] / 2 - px, size[1] / 2 - py);
    camera.dx *= factor;
    camera.dy *= factor;
    move(px - size[0] / 2, py - size[1] / 2);
  }

  function itemAt(pixel) {
    const [x, y] = toData(...pixel);
    let nearest;
    let enclosing;
    let least = HOVER_PIXELS ** 2;
    for (const item of items) {
      for (const { kind, rings } of item.faint ? [] : item.parts) {
        if (kind === "polygon" && encloses(rings, x, y)) enclosing = item;
        for (const pair of kind === "polygon" ? [] : rings[0]) {
          const distance = ((pair[0] - x) / camera.dx) ** 2 + ((pair[1] - y) / camera.dy) ** 2;
          if (distance < least) [nearest, least] = [item, distance];
        }
      }
    }
    return nearest ?? enclosing;
  }

  function pixelOf(event) {
    const { left, top } = host.getBoundingClientRect();
    return [event.clientX - left - LEFT, event.clientY - top - TOP];
  }

  function hover(pixel) {
    const item = pixel && itemAt(pixel);
    tip.hidden = !item;
    if (!item) return;
    tip.textContent = describe(item);
    tip.style.left = `${Math.max(0, Math.min(pixel[0] + LEFT + 12, host.clientWidth - tip.offsetWidth))}px`;
    tip.style.top = `${Math.max(0, pixel[1] + TOP - tip.offsetHeight - 8)}px`;
  }

  host.append(tip);
  selectButton.onclick = () => (selectButton.ariaPressed = selectButton.ariaPressed !== "true");
  host.onpointerdown = (event) => {
    if (event.button !== 0 || !event.isPrimary) return;
    host.setPointerCapture(event.pointerId);
    drag = { start: pixelOf(event), last: pixelOf(event), selects: event.shiftKey || selectButton.ariaPressed === "true" };
  };
  host.onpointermove = (event) => {
    if (!camera || !event.isPrimary) return;
    const pixel = pixelOf(event);
    hover(!drag && pixel);
    if (!drag || !(drag.moved ||= Math.hypot(pixel[0] - drag.start[0], pixel[1] - drag.start[1]) > CLICK_PIXELS)) return;
    if (drag.selects) drag.box = boxOf(toData(...drag.start), toData(...pixel));
    else move(pixel[0] - drag.last[0], pixel[1] - drag.last[1]);
    drag.last = pixel;
    redraw();
  };
  host.onpointerup = () => {
    const { box, moved, start } = drag ?? {};
    drag = undefined;
    const clicked = start && !moved && itemAt(start);
    if (clicked) open(clicked);
    if (box) {
      selectButton.ariaPressed = false;
      selectArea(box);
    }
  };
  host.onpointerleave = host.onpointercancel = () => {
    drag = undefined;
    hover();
  };
  host.addEventListener("wheel", (event) => {
    event.preventDefault();
    hover();
    zoom(1.002 ** Math.max(-200, Math.min(200, event.deltaY * (event.deltaMode ? 30 : 1))), pixelOf(event));
  }, { passive: false });
  host.onkeydown = (event) => {
    const action = {
      ArrowLeft: () => move(40, 0), ArrowRight: () => move(-40, 0), ArrowUp: () => move(0, 40), ArrowDown: () => move(0, -40),
      "+": () => zoom(0.8), "=": () => zoom(0.8), "-": () => zoom(1.25), Enter: () => selectArea(visibleBox()),
    }[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  };

  return {
    element: host,
    selectButton,
    zoom,
    dispose: chart.dispose,
    fit(all) {
      wanted = bounds(all);
      if (size) aim();
    },
    show(all, more) {
      [items, options] = [all, more];
      redraw();
    },
  };
}

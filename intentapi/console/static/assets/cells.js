// Draws a group of clusters as small cells. States differ in shape as well as in color.

const dense = 150; // a group with at least this many clusters has smaller cells

/** Draws one cell for each state. */
export function drawCells(canvas, all) {
  const width = canvas.clientWidth;
  if (!width) return;
  const size = all.length < dense ? 9 : 5;
  const step = all.length < dense ? 12 : 7;
  const columns = Math.max(1, Math.floor((width + step - size) / step));
  const height = Math.ceil(all.length / columns) * step;
  const key = `${width} ${devicePixelRatio} ${matchMedia('(prefers-color-scheme: dark)').matches} ${all.join()}`;
  if (canvas.drawn === key) return;
  canvas.drawn = key;
  canvas.width = width * devicePixelRatio;
  canvas.height = height * devicePixelRatio;
  canvas.style.height = `${height}px`;
  const context = canvas.getContext('2d');
  context.scale(devicePixelRatio, devicePixelRatio);
  const style = getComputedStyle(canvas);
  const colors = {};
  for (const [i, state] of all.entries()) {
    colors[state] ??= style.getPropertyValue(`--cell-${state}`);
    drawCell(context, (i % columns) * step, Math.floor(i / columns) * step, size, state, colors[state], style);
  }
}

function drawCell(context, x, y, size, state, color, style) {
  context.fillStyle = color;
  context.strokeStyle = color;
  context.lineWidth = size / 6;
  context.beginPath();
  if (state === 'InSync' || state === 'Failed') {
    context.roundRect(x, y, size, size, size / 5);
    context.fill();
  } else {
    context.roundRect(x + size / 12, y + size / 12, size * 5 / 6, size * 5 / 6, size / 5);
    context.stroke();
  }
  if (state === 'Failed') { // a cross
    context.strokeStyle = style.getPropertyValue('--surface');
    context.beginPath();
    const inset = size / 4;
    context.moveTo(x + inset, y + inset);
    context.lineTo(x + size - inset, y + size - inset);
    context.moveTo(x + size - inset, y + inset);
    context.lineTo(x + inset, y + size - inset);
    context.stroke();
  } else if (state === 'Pending') { // half full
    context.fillRect(x + 1, y + size / 2, size - 2, size / 2 - 1);
  } else if (state === 'Degraded') { // a slash
    context.moveTo(x + 1, y + size - 1);
    context.lineTo(x + size - 1, y + 1);
    context.stroke();
  } else if (state === 'Offline') { // a dash
    context.fillRect(x + 1, y + size * 0.4, size - 2, size / 5);
  } else if (state === 'Unverified') { // a dot
    context.fillRect(x + size / 3, y + size / 3, size / 3, size / 3);
  }
}

/** Calls the listener when the element is resized or the color scheme changes. */
export function watchSizes(element, listener, signal) {
  const observer = new ResizeObserver(listener);
  observer.observe(element);
  signal.addEventListener('abort', () => observer.disconnect());
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', listener, { signal });
}

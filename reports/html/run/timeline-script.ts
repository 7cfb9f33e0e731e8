/**
 * The browser script that zooms and pans a timeline, and shows its times on hover, on a tap and by keyboard. It
 * stretches the marks that Vega drew, and places the axis and the labels again. Without it, a timeline is a
 * still picture.
 */
export const timelineScript = `
for (const figure of document.querySelectorAll('.trial-timeline')) {
  const { from, until, height, left, right, series } = JSON.parse(figure.dataset.timeline);
  const marks = series
    .flatMap(({ times, ...shared }) => times.map((time) => ({ ...shared, from: time[0] ?? time, until: time[1] ?? time })))
    .sort((a, b) => a.from - b.from);
  const chart = figure.querySelector('.chart');
  const svg = chart.firstChild;
  const plot = svg.firstChild;
  const { width: drawnWidth, height: fullHeight } = svg.viewBox.baseVal;
  const create = (tag, attributes, parent, text) => {
    const element = document.createElementNS(svg.namespaceURI, tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    if (text) element.textContent = text;
    return parent.appendChild(element);
  };

  // Vega draws the grid and the labels of the axis first, and the names of the rows last
  const [grid, ticks, ...layers] = [...plot.children].slice(0, -1);
  grid.remove();
  ticks.remove();
  const axis = create('g', { class: 'axis' }, plot);
  const viewport = create('svg', { height }, plot);
  const stretched = create('g', { class: 'marks' }, viewport);
  stretched.append(...layers);
  const labels = create('g', { class: 'labels' }, plot);
  const cursor = create('rect', { fill: 'var(--text)', 'fill-opacity': 0.2 }, viewport);
  const readout = Object.assign(document.createElement('div'), { className: 'readout', ariaLive: 'polite' });
  chart.after(readout);
  chart.tabIndex = 0;
  chart.ariaLabel += '. Arrow keys read the events, and plus and minus zoom.';

  const MIN_SPAN = (until - from) / 1000;
  let view = { from, span: until - from };
  let width = 0;
  let shown;
  const toX = (time) => ((time - view.from) / view.span) * width;
  const toTime = (clientX) => view.from + ((clientX - svg.getBoundingClientRect().left - left) / width) * view.span;
  const format = (time) => (time + 0).toLocaleString('en', { maximumFractionDigits: 3 });

  const drawAxis = () => {
    const rough = view.span * Math.min(90 / width, 0.25);
    const power = 10 ** Math.floor(Math.log10(rough));
    const step = power * [1, 2, 5, 10].find((factor) => factor * power >= rough);
    axis.replaceChildren();
    for (let i = Math.ceil(view.from / step); i * step <= view.from + view.span; i++) {
      create('path', { d: 'M' + toX(i * step) + ' 0v' + height, stroke: 'var(--line)' }, axis);
      create('text', { x: toX(i * step), y: height + 15 }, axis, format(i * step));
    }
  };

  const drawLabels = () => {
    const lineEnds = new Map();
    labels.replaceChildren();
    for (const { label, from, until } of marks) {
      if (!label || toX(until) < 0 || toX(from) > width) continue;
      const length = 6.2 * label.text.length;
      const x = Math.max(0, Math.min(Math.max(0, toX(from)) + 4, width - length));
      if (x < (lineEnds.get(label.y) ?? 0)) continue;
      lineEnds.set(label.y, x + length);
      create('text', { x, y: label.y + 4 }, labels, label.text);
    }
  };

  const show = (mark) => {
    shown = mark;
    cursor.setAttribute('width', 0);
    readout.textContent = '';
    if (!mark) return;
    const times = mark.from === mark.until ? 'at ' + format(mark.from) : 'from ' + format(mark.from) + ' s to ' + format(mark.until);
    readout.textContent = mark.text + ', ' + times + ' s';
    const x = Math.max(0, toX(mark.from));
    const box = { x: x - 3, y: mark.top - 3, width: Math.max(0, Math.min(width, toX(mark.until)) - x) + 6, height: mark.bottom - mark.top + 6 };
    for (const [name, value] of Object.entries(box)) cursor.setAttribute(name, value);
    readout.style.left = '0';
    readout.style.left = Math.max(0, Math.min(left + x, figure.clientWidth - readout.offsetWidth)) + 'px';
    readout.style.top = chart.offsetTop + mark.top - readout.offsetHeight - 4 + 'px';
  };

  const setView = (start, wanted) => {
    const span = Math.min(until - from, Math.max(MIN_SPAN, wanted));
    view = { from: Math.max(from, Math.min(start, until - span)), span };
    // the timeline of another interval is hidden
    if (chart.clientWidth === 0) return;
    width = chart.clientWidth - left - right;
    svg.setAttribute('viewBox', '0 0 ' + chart.clientWidth + ' ' + fullHeight);
    viewport.setAttribute('width', width);
    const scale = (toX(until) - toX(from)) / (drawnWidth - left - right);
    stretched.setAttribute('transform', 'translate(' + toX(from) + ') scale(' + scale + ' 1)');
    drawAxis();
    drawLabels();
    show();
    for (const button of [earlier, later, zoomOut, reset]) button.disabled = span === until - from;
  };
  const zoom = (factor, center = view.from + view.span / 2) => {
    const span = Math.max(MIN_SPAN, view.span * factor);
    setView(center - ((center - view.from) * span) / view.span, span);
  };
  const zoomTo = (start, end) => {
    const margin = Math.max(end - start, (until - from) / 12);
    setView(start - margin, end - start + 2 * margin);
  };

  const controls = Object.assign(document.createElement('div'), { className: 'zoom' });
  figure.querySelector('.key').append(controls);
  const addButton = (textContent, title, onclick) =>
    controls.appendChild(Object.assign(document.createElement('button'), { type: 'button', textContent, title, ariaLabel: title, onclick }));
  const earlier = addButton('←', 'Earlier', () => setView(view.from - view.span / 2, view.span));
  const later = addButton('→', 'Later', () => setView(view.from + view.span / 2, view.span));
  addButton('+', 'Zoom in, or drag across the timeline', () => zoom(0.5));
  const zoomOut = addButton('−', 'Zoom out', () => zoom(2));
  const reset = addButton('Reset', 'Reset the zoom', () => setView(from, until - from));

  // the nearest mark within reach of a finger; of those under the pointer, the smallest
  const point = ({ clientX, clientY }) => {
    const x = toX(toTime(clientX));
    const y = clientY - svg.getBoundingClientRect().top - 4;
    let nearest;
    let least = 14;
    for (const mark of marks) {
      if (mark.kind === 'moment') continue;
      const dx = Math.max(0, toX(mark.from) - x, x - toX(mark.until));
      const dy = Math.max(0, mark.top - y, y - mark.bottom);
      const distance = Math.hypot(dx, dy) + (mark.kind === 'warmup' ? 12 : mark.label ? 4 : 0);
      if (distance >= least) continue;
      nearest = mark;
      least = distance;
    }
    show(nearest);
  };

  let dragStart;
  const isDragging = ({ clientX }) => dragStart !== undefined && Math.abs(toX(toTime(clientX)) - toX(dragStart)) > 8;
  chart.addEventListener('pointerdown', (event) => {
    dragStart = toTime(event.clientX);
    chart.setPointerCapture(event.pointerId);
    point(event);
  });
  const getDragged = ({ clientX }) => [dragStart, toTime(clientX)].sort((a, b) => a - b);
  chart.addEventListener('pointermove', (event) => {
    if (!isDragging(event)) return point(event);
    const [start, end] = getDragged(event);
    show({ text: 'Zoom in', from: start, until: end, top: 3, bottom: height });
  });
  chart.addEventListener('pointerup', (event) => {
    const [start, end] = getDragged(event);
    if (isDragging(event)) setView(start, end - start);
    dragStart = undefined;
  });
  chart.addEventListener('pointercancel', () => {
    dragStart = undefined;
    show();
  });
  chart.addEventListener('pointerleave', ({ pointerType }) => pointerType === 'mouse' && show());
  chart.addEventListener('blur', () => show());
  chart.addEventListener('dblclick', () => setView(from, until - from));
  // a pinch on a touchpad arrives as a wheel with the control key
  chart.addEventListener('wheel', (event) => {
    if (!event.ctrlKey) return;
    event.preventDefault();
    zoom(Math.exp(event.deltaY / 200), toTime(event.clientX));
  }, { passive: false });

  const events = marks.filter(({ kind }) => kind !== 'arrived' && kind !== 'moment');
  chart.addEventListener('keydown', (event) => {
    const { key } = event;
    if (event.altKey || event.metaKey || event.ctrlKey) return;
    const current = shown;
    if (key === 'Escape') show();
    if (key === '+' || key === '-') {
      zoom(key === '+' ? 0.5 : 2, current?.from);
      show(current);
    }
    if (key !== 'ArrowLeft' && key !== 'ArrowRight') return;
    event.preventDefault();
    const next = events[events.indexOf(current) + (key === 'ArrowRight' ? 1 : -1)] ?? current;
    if (next && (toX(next.until) < 0 || toX(next.from) > width)) setView(next.from - view.span / 2, view.span);
    show(next);
  });

  const followLink = () => {
    const { dataset } = [...figure.querySelectorAll('.event')].find(({ id }) => location.hash.startsWith('#' + id)) ?? {};
    if (dataset) zoomTo(Number(dataset.from), Number(dataset.until));
  };
  addEventListener('hashchange', followLink);
  document.addEventListener('click', ({ target }) => target.closest('a')?.href === location.href && followLink());
  new ResizeObserver(() => chart.clientWidth - left - right !== width && requestAnimationFrame(() => setView(view.from, view.span))).observe(chart);
  setView(from, until - from);
  followLink();
}`;

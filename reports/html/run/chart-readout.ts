/**
 * The browser script that shows a chart's values on hover, on a tap, and with the arrow keys. Without it, the
 * browser shows the same texts as tooltips.
 */
export const chartReadoutScript = `
for (const chart of document.querySelectorAll('.chart:has([data-curve])')) {
  const targets = [...chart.querySelectorAll('[data-curve]')];
  for (const target of targets) {
    target.dataset.text = target.textContent;
    target.replaceChildren();
  }
  const readout = Object.assign(document.createElement('div'), { className: 'readout', ariaLive: 'polite' });
  chart.after(readout);
  chart.tabIndex = 0;
  chart.ariaLabel += ' Arrow keys read the values: left and right along a curve, up and down between curves.';
  let shown = [];

  const show = (next) => {
    if (next.length === shown.length && next.every((target, i) => target === shown[i])) return;
    for (const target of shown) target.classList.remove('read');
    for (const target of next) target.classList.add('read');
    shown = next;
    // the figures of each setting, and then each distinct reason
    const texts = shown.map(({ dataset }) => dataset.text.split('\\n'));
    const lines = new Set([...texts.map(([figures]) => figures), ...texts.flatMap((parts) => parts.slice(1))]);
    readout.replaceChildren(...[...lines].map((textContent) => Object.assign(document.createElement('p'), { textContent })));
    if (shown.length === 0) return;
    const figure = chart.parentNode.getBoundingClientRect();
    const box = shown[0].getBoundingClientRect();
    const fitsAbove = box.top - readout.offsetHeight > 16;
    readout.style.left = Math.max(0, Math.min(box.left - figure.left, figure.width - readout.offsetWidth)) + 'px';
    const beside = fitsAbove ? box.top - readout.offsetHeight - 12 : box.bottom + 12;
    // on a phone, it would cover much of the chart
    readout.style.top = (figure.width < 500 ? chart.getBoundingClientRect().bottom : beside) - figure.top + 'px';
  };

  // the symbols under the pointer, or else one setting of the topmost curves there
  const point = ({ clientX, clientY }) => {
    const hits = document.elementsFromPoint(clientX, clientY).filter(({ dataset }) => dataset.text);
    const symbols = hits.filter(({ dataset }) => dataset.setting);
    const settings = hits.filter((hit) => hit === hits.find(({ dataset }) => dataset.curve === hit.dataset.curve));
    show((symbols.length > 0 ? symbols : settings).slice(0, 3));
  };

  const getX = (target) => target.getBBox().x + target.getBBox().width / 2;
  const findNext = (key) => {
    // the versions for other widths and budgets are hidden
    const visible = targets.filter((target) => target.checkVisibility());
    const current = shown[0];
    const winner = [...document.querySelectorAll('.ranking .winner')].find((row) => row.checkVisibility())?.dataset.setting;
    const symbols = visible.filter(({ dataset }) => dataset.setting);
    if (!visible.includes(current)) return symbols.find(({ dataset }) => dataset.setting === winner) ?? symbols[0];
    const curves = [...Map.groupBy(visible, ({ dataset }) => dataset.curve).values()];
    const own = curves.find((curve) => curve.includes(current));
    const step = key === 'ArrowRight' || key === 'ArrowDown' ? 1 : -1;
    if (key === 'ArrowLeft' || key === 'ArrowRight')
      return own.sort((a, b) => getX(a) - getX(b))[own.indexOf(current) + step] ?? current;
    const distance = (target) => Math.abs(getX(target) - getX(current));
    return curves.at((curves.indexOf(own) + step) % curves.length).sort((a, b) => distance(a) - distance(b))[0];
  };

  chart.addEventListener('pointermove', point);
  chart.addEventListener('pointerdown', point);
  // a finger leaves as soon as it is lifted
  chart.addEventListener('pointerleave', ({ pointerType }) => pointerType === 'mouse' && show([]));
  chart.addEventListener('blur', () => show([]));
  chart.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') show([]);
    if (!event.key.startsWith('Arrow') || event.altKey || event.metaKey) return;
    event.preventDefault();
    show([findNext(event.key) ?? []].flat());
  });
}`;

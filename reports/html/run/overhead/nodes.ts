/** Values that are extrapolated from one link to a cluster, and the field in which readers set its size. */
import {
  type ClusterTopology,
  EXAMPLE_NODES,
  linksIn,
} from '../../../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { showByteRate, showBytes, showMessageRate, showNumber } from '../../../quantities.ts';
import { type Html, html } from '../../markup.ts';

const MAX_NODES = 1_000_000;

/** By the unit that `nodesScript` appends. */
const FORMATS = { B: showBytes, 'B/s': showByteRate, 'msg/s': showMessageRate, '': showNumber } as const;

/** Hidden until the script shows it, because it does nothing without JavaScript. */
export function nodesField(): Html {
  return html`<label id="nodes:" hidden>Nodes <input type="number" min="2" max="${MAX_NODES}" value="${EXAMPLE_NODES}" required></label>`;
}

export function nodeCount(): Html {
  return html`<span data-scale="nodes 1">${EXAMPLE_NODES}</span>`;
}

/** A value of one link, times the links of a cluster. */
export function timesLinks(
  topology: ClusterTopology,
  perLink: number,
  unit: keyof typeof FORMATS = '',
): Html {
  const rounded = Number(perLink.toPrecision(7));
  const total = FORMATS[unit](rounded * linksIn(topology, EXAMPLE_NODES));
  return html`<span data-scale="${`${topology} ${rounded} ${unit}`.trim()}">${total}</span>`;
}

/** Repeats `linksIn()` and the formats of quantities.ts for browsers. A test compares the two. */
export const nodesScript = `(() => {
  const field = document.getElementById('nodes:');
  if (!field) return;
  const showNumber = (value) =>
    (value >= 100 ? Math.round(value) : Number(value.toPrecision(2))).toLocaleString('en', { maximumFractionDigits: 20 });
  const show = (value, unit) => {
    if (unit === 'msg/s') return showNumber(value < 1000 ? value : Number(value.toPrecision(3))) + ' ' + unit;
    if (!unit) return showNumber(value);
    let power = 0;
    while (power < 4 && Math.round(value / 1000 ** power) >= 1000) power++;
    const amount = value / 1000 ** power;
    return (power > 0 && amount < 9.95 ? amount.toFixed(1) : showNumber(amount)) + ' ' + ['', ...'kMGT'][power] + unit;
  };
  const update = () => {
    if (!field.control.validity.valid) return;
    const nodes = field.control.valueAsNumber;
    const factors = { nodes, star: nodes - 1, 'all-to-all': nodes * (nodes - 1) };
    for (const element of document.querySelectorAll('[data-scale]')) {
      const [factor, value, unit] = element.dataset.scale.split(' ');
      element.textContent = show(factors[factor] * value, unit);
    }
  };
  field.hidden = false;
  field.addEventListener('input', update);
  addEventListener('pageshow', update);
})();`;

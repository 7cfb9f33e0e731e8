/**
 * Extrapolates per-link values to a whole cluster, and renders the input field in which readers set the
 * cluster size.
 */

import type { ScenarioResult } from '../../../../harness/base/result.ts';
import { findMax } from '../../../../harness/base/stats/arrays.ts';
import {
  type ClusterTopology,
  countClusterLinks,
  EXTRAPOLATED_CLUSTER_SIZE,
} from '../../../../harness/judge/scoring/overhead/cluster-traffic.ts';
import { countScenarioLinks } from '../../../wording/heartbeat-setup.ts';
import {
  formatByteRate,
  formatByteSize,
  formatMessageRate,
  formatRoundedNumber,
} from '../../../wording/quantities.ts';
import { type Html, html } from '../../markup.ts';

const MAX_NODES = 1_000_000;

/**
 * The formatter for each unit. `clusterSizeInputScript` reads the same unit names from the `data-scale`
 * attribute.
 */
const FORMATS = {
  B: formatByteSize,
  'B/s': formatByteRate,
  'msg/s': formatMessageRate,
  '': formatRoundedNumber,
} as const;

function isStar({ links }: ScenarioResult): boolean {
  return links.every(({ to }) => to === links[0]!.to);
}

/** Starts at the run's own size if that is a fleet. The observer of a star is not counted, as in `--nodes`. */
export function chooseInitialClusterSize(scenarios: readonly ScenarioResult[]): number {
  const senders = scenarios.map((scenario) => (isStar(scenario) && countScenarioLinks(scenario)) || 0);
  return findMax([EXTRAPOLATED_CLUSTER_SIZE, ...senders]);
}

/**
 * Renders the input field for the cluster size. The field is hidden until the page script runs, because it
 * needs JavaScript.
 */
export function renderClusterSizeInput(nodes: number): Html {
  return html`<label id="nodes:" hidden>Nodes <input type="number" min="2" max="${MAX_NODES}" value="${nodes}" required><small class="bad">Enter a whole number from 2 to ${formatRoundedNumber(MAX_NODES)}.</small></label>`;
}

/**
 * Renders the cluster size as a `<span>`. The page's script updates it when the reader enters another size.
 */
export function renderSelectedNodeCount(nodes: number): Html {
  return html`<span data-scale="nodes 1">${formatRoundedNumber(nodes)}</span>`;
}

/**
 * Renders a per-link value multiplied by the number of links in the cluster. The browser updates the total
 * when the reader changes the cluster size.
 */
export function renderClusterTotal(
  topology: ClusterTopology,
  nodes: number,
  perLink: number,
  unit: keyof typeof FORMATS = '',
): Html {
  const rounded = Number(perLink.toPrecision(7));
  const total = FORMATS[unit](rounded * countClusterLinks(topology, nodes));
  return html`<span data-scale="${`${topology} ${rounded} ${unit}`.trim()}">${total}</span>`;
}

/**
 * The browser script that updates the totals when the cluster size changes. The script duplicates
 * `countClusterLinks()` and the formatters of quantities.ts, and a test checks that they agree.
 */
export const clusterSizeInputScript = `(() => {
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
    const nodes = field.control.valueAsNumber;
    const factors = { nodes, star: nodes - 1, 'all-to-all': nodes * (nodes - 1) };
    for (const element of document.querySelectorAll('[data-scale]')) {
      const [factor, value, unit] = element.dataset.scale.split(' ');
      element.textContent = field.control.validity.valid ? show(factors[factor] * value, unit) : '–';
    }
  };
  field.hidden = false;
  field.addEventListener('input', update);
  addEventListener('pageshow', update);
})();`;

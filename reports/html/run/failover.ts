/** A typical failover of a real system as a picture: who led, who noticed, and when writes worked again. */
import type { Ms } from '../../../harness/base/model.ts';
import type { Failover } from '../../../harness/base/result.ts';
import { greatest } from '../../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { failoversIn, storyText, struckText } from '../../failovers.ts';
import { type Html, html } from '../markup.ts';
import type { RunPage } from './page.ts';

/** Undefined if no fault made writes fail, or changed who leads. */
export function failoverSection({ result }: RunPage): Html | undefined {
  const all = failoversIn(result);
  const shown = typicalOf(all);
  if (!shown) return undefined;
  const others = all.filter((one) => one !== shown);
  const back = writesBack(shown);
  const end = back === undefined ? '' : ` Writes recovered after ${formatMeasuredSeconds(back)}.`;
  return html`<section aria-labelledby="failover:"><h2 id="failover:">${struckText(shown)}.${end}</h2>
${pictureOf(shown)}
${others.length > 0 && html`<details><summary>${others.length} more</summary><ul class="also">${others.map((one) => html`<li>${storyText(one)}</li>`)}</ul></details>`}</section>`;
}

/** Of those that changed something, the one in the middle. What had no end is the longest. */
function typicalOf(all: readonly Failover[]): Failover | undefined {
  const lengthOf = (one: Failover): number => writesBack(one) ?? one.leader?.after ?? Number.MAX_VALUE;
  const felt = all.filter(({ early, outage, leader }) => !early && (outage?.time || leader));
  return felt.toSorted((a, b) => lengthOf(a) - lengthOf(b))[Math.floor((felt.length - 1) / 2)];
}

function writesBack({ outage }: Failover): Ms | undefined {
  return outage && outage.end !== 'open' ? outage.time : undefined;
}

function pictureOf(failover: Failover): Html {
  const { node = 'the cluster', noticed, leader, outage } = failover;
  const back = writesBack(failover);
  const until = 1.25 * greatest([noticed, leader?.after, outage?.time].flatMap((time) => time ?? []));
  const from = -0.15 * until;
  const place = (time: Ms): number => Number(((100 * (time - from)) / (until - from)).toFixed(2));
  const bar = (kind: string, start: Ms, end: Ms, label: string): Html | undefined =>
    end <= start
      ? undefined
      : html`<i class="state ${kind}" style="left:${place(start)}%;width:${Number((place(end) - place(start)).toFixed(2))}%">${label}</i>`;
  const lane = (name: string, bars: readonly (Html | undefined)[], at?: Ms): Html =>
    html`<div><b>${name}</b><span class="lane">${bars}</span><em>${at === undefined ? '' : formatMeasuredSeconds(at)}</em></div>
`;
  const lanes = [
    lane(node, [
      bar('up', from, 0, 'up'),
      bar('down', 0, until, struckText(failover).slice(node.length + 1)),
    ]),
    ...(noticed === undefined
      ? []
      : [
          lane(
            'other nodes',
            [bar('up', from, noticed, `trust ${node}`), bar('stalled', noticed, until, `suspect ${node}`)],
            noticed,
          ),
        ]),
    ...(leader
      ? [
          lane(
            'leader',
            [
              bar('up', from, 0, node),
              bar('failing', 0, leader.after, 'none'),
              bar('up', leader.after, until, leader.node),
            ],
            leader.after,
          ),
        ]
      : []),
    ...(outage
      ? [
          lane(
            'writes',
            [
              bar('up', from, 0, 'succeed'),
              bar('failing', 0, back ?? until, 'fail'),
              bar('up', back ?? until, until, 'succeed'),
            ],
            back,
          ),
        ]
      : []),
  ];
  return html`<figure class="moment"><div role="img" aria-label="${storyText(failover)}" style="--zero:${place(0)}%">
${lanes}<div class="axis"><b></b><span>${ticksUntil(until).map((tick) => html`<i style="left:${place(tick)}%">${tick === 0 ? 'fault' : `+${tick / 1000} s`}</i>`)}</span><em></em></div></div></figure>`;
}

/** Round times since the fault, at most six. */
function ticksUntil(end: Ms): Ms[] {
  const steps = [100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 60_000];
  const step = steps.find((one) => end / one <= 6) ?? 600_000;
  return Array.from({ length: Math.floor(end / step) + 1 }, (_, i) => i * step);
}

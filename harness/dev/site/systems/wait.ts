/** How long each system waits with its defaults, as `flatline tune` says it, and the bar that shows it. */
import type { Ms } from '../../../base/model.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { HOUR } from '../../../base/util/units.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { defaultsOf, type System } from '../../../catalogue/systems/model/define.ts';
import { answerFor } from '../../../judge/tuning/answer.ts';
import type { AnswerResult } from '../../../judge/tuning/result.ts';

export interface SystemWait {
  readonly system: System;
  readonly answer: AnswerResult;
  /** From a crash until others have taken over. */
  readonly typical: Ms;
  readonly longest: Ms;
  /** Of its page, in the folder of all. */
  readonly file: string;
}

/** The quickest first. */
export function systemWaits(): SystemWait[] {
  return Object.entries(systems)
    .map(([name, system]): SystemWait => {
      const answer = answerFor(name, system, defaultsOf(system));
      const { takeover } = answer.options.find(({ changes }) => Object.keys(changes).length === 0)!;
      return { system, answer, ...takeover, file: `${name.replaceAll(':', '-')}.html` };
    })
    .sort((a, b) => a.typical - b.typical);
}

const LEFT = 300;
const RIGHT = 2.5 * HOUR;
const MARKS: readonly Ms[] = [1000, 10_000, 60_000, 600_000, HOUR];

/** On a scale on which each step is ten times the one before. */
const placeOf = (time: Ms): string =>
  `${((100 * Math.log(Math.max(time, LEFT) / LEFT)) / Math.log(RIGHT / LEFT)).toFixed(1)}%`;

const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;');

/** A button that kills a server, a clock, and a bar for each system. `systems.page.ts` lets the time pass. */
export function waitsFigure(waits: readonly SystemWait[], current?: SystemWait): string {
  const marks = MARKS.map(
    (time) =>
      `<i style="left:${placeOf(time)}">${time < 60_000 ? formatDurationCoarse(time) : time < HOUR ? `${time / 60_000} min` : '1 h'}</i>`,
  );
  const rows = waits.map((wait) => {
    const { system, typical, longest, file } = wait;
    const title = escaped(system.title);
    const name = wait === current ? `<b>${title}</b>` : `<a href="${file}">${title}</a>`;
    const bar = `<span class="bar" style="--typical:${placeOf(typical)};--longest:${placeOf(longest)}"></span>`;
    return `<li data-after="${Math.round(typical)}"${wait === current ? ' class="mine"' : ''}>${name}${bar}<span class="time">${formatDurationCoarse(typical)}</span></li>`;
  });
  return [
    `<figure class="waits-of" data-left="${LEFT}" data-right="${RIGHT}">`,
    '<div class="row needs-js"><button class="main" data-kill>Kill a server now</button><button data-hurry aria-pressed="false" hidden>60× speed</button><output aria-live="off"></output></div>',
    `<div class="marks" aria-hidden="true"><span></span><span>${marks.join('')}</span></div>`,
    `<ol>${rows.join('')}</ol>`,
    '<figcaption>Typical failover time according to each system’s model: from a crash until another node takes over, or until the crash is detected. The pale end of a bar is the worst case. The scale is logarithmic.</figcaption></figure>',
  ].join('');
}

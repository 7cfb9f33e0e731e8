/** The rule of chapter 2 as a calculator, without its page. */

import { formatDurationExactNoBreak } from '../../../harness/base/util/format-time.ts';
import type { Stills, Values } from './draw.ts';

export interface Heartbeats {
  /** Ms. */
  readonly interval: number;
  /** The delay of the slowest heartbeat minus that of the fastest, ms. */
  readonly spread: number;
  /** How many in a row may get lost without an alarm. */
  readonly losses: number;
}

const EXAMPLE: Heartbeats = { interval: 1000, spread: 400, losses: 2 };

const littleOf = (interval: number): number => Math.ceil(interval / 10);

/** The longest silence of a living server is from a fast heartbeat, over the lost ones, to a slow one. */
export const timeoutFor = ({ interval, spread, losses }: Heartbeats): number =>
  (losses + 1) * interval + spread + littleOf(interval);

export function adviceFor(given: Heartbeats): string {
  const { interval, spread, losses } = given;
  const timeout = formatDurationExactNoBreak(timeoutFor(given));
  const survived = ['Late heartbeats cause', 'One lost heartbeat causes'][losses];
  return `<strong>Wait ${timeout}</strong> <b>= ${losses + 1} × ${formatDurationExactNoBreak(interval)} + ${formatDurationExactNoBreak(spread)} + ${formatDurationExactNoBreak(littleOf(interval))}</b><br>${survived ?? `${losses} lost heartbeats in a row cause`} no false positive. The worst-case detection time is ${timeout} plus the network delay.`;
}

/** That longest silence, and the timeout below it. */
export function drawSilence(given: Heartbeats, width: number): string {
  const { interval, spread, losses } = given;
  const due = (losses + 1) * interval;
  const timeout = timeoutFor(given);
  const x = (ms: number): number => Math.round(6 + (ms / timeout) * (width - 12));
  const bar = (from: number, until: number, kind: string, texts: readonly string[]): string => {
    const wide = x(until) - x(from);
    const text = texts.find((one) => wide > 6.6 * one.length + 4) ?? '';
    return `<rect class="${kind}" x="${x(from)}" y="44" width="${wide}" height="24"/><text x="${x(from) + wide / 2}" y="60" text-anchor="middle">${text}</text>`;
  };
  const parts = [
    `<line class="thin" x1="${x(0)}" x2="${x(timeout)}" y1="28" y2="28"/>`,
    ...[0, due + spread].map((at) => `<circle class="dot" cx="${x(at)}" cy="28" r="5"/>`),
    ...Array.from(
      { length: losses },
      (_, i) => `<path class="cross" d="M${x((i + 1) * interval) - 4} 24l8 8m0-8l-8 8"/>`,
    ),
    ...Array.from({ length: losses + 1 }, (_, i) =>
      bar(i * interval, (i + 1) * interval, 'patience', ['interval']),
    ),
    bar(due, due + spread, 'state', ['slowest − fastest', 'spread']),
    bar(due + spread, timeout, 'right', []),
    `<text class="soft" x="0" y="12">a fast heartbeat</text><text class="soft" x="${x(due + spread) + 6}" y="12" text-anchor="end">a slow one</text><text class="soft" x="${width - 6}" y="84" text-anchor="end">margin</text>`,
  ];
  return `<svg viewBox="0 0 ${width} 88" width="${width}" height="88" role="img" aria-label="The timeout reaches from a fast heartbeat, over ${losses} lost ones, to just after a slow one">${parts.join('')}</svg>`;
}

export const stills: Stills = { silence: async (width) => drawSilence(EXAMPLE, width) };
export const values: Values = {
  ...Object.fromEntries(Object.entries(EXAMPLE).map(([name, value]) => [name, async () => String(value)])),
  advice: async () => adviceFor(EXAMPLE),
};

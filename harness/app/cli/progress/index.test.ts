import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runEventSchema } from '../../../../reports/jsonl.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { withJsonEventLines } from './index.ts';
import { formatTrialOutcome } from './trial-text.ts';

test('prints a line of JSON for each event, and keeps the usual display', () => {
  const shown: string[] = [];
  const lines: string[] = [];
  const display = {
    log: (line: string) => void shown.push(line),
    recording: () => void shown.push('recording'),
    begun: () => void shown.push('begun'),
    ended: () => void shown.push('ended'),
    judging: () => void shown.push('scoring'),
    close: async () => void shown.push('closed'),
  };
  const progress = withJsonEventLines(display, (line) => lines.push(line));
  const engine = { name: 'a test', origin: 'none' };
  const trial = { scenario: 'crash', trialIndex: 1, trialCount: 3, length: 1000, again: 'run crash' };
  progress.recording('out/runs/2026-x', engine, 'live');
  progress.begun(trial);
  progress.ended(trial, 'failed', 'no port');
  // A run that continues with another kind of cluster must not emit a second `run-started` event.
  progress.recording('out/runs/2026-x', engine, 'simulated');
  progress.judging();
  expect(shown).toEqual(['recording', 'begun', 'ended', 'recording', 'scoring']);
  const name = { run: '2026-x', scenario: 'crash', trial: 2, trials: 3 };
  expect(lines.map((line) => runEventSchema.parse(JSON.parse(line)))).toEqual([
    { event: 'run-started', run: '2026-x', schema: 'flatline-events/1', folder: 'out/runs/2026-x' },
    { event: 'trial-started', ...name },
    { event: 'trial-ended', ...name, how: 'failed', why: 'no port', again: 'run crash' },
    { event: 'scoring', run: '2026-x' },
  ]);
});

const SCENARIO = `description: A test.
topology: { shape: star, senders: 2 }
heartbeat: { interval: 100ms }
warmup: 1s
detectors: [{ use: fixed, with: { timeout: 250ms } }]
trials: 16
thresholds: { false_positive_rate: { limit: < 20/h, abortOnFail: true } }
phases: [{ name: loss, for: 20s, faults: [{ fault: loss, rate: 10% }] }]
`;

test('a failed trial comes with the command that runs it again', () => {
  const again = 'flatline run mine --seed 7';
  const trial = { scenario: 'mine', trialIndex: 1, trialCount: 3, length: 1000, again };
  expect(formatTrialOutcome(trial, 'failed', 'no port')).toBe(
    `✗ mine (trial 2): failed: no port; reproduce: ${again}`,
  );
  expect(formatTrialOutcome({ ...trial, trialCount: 1 }, 'failed')).toBe(
    `✗ mine: failed; reproduce: ${again}`,
  );
  expect(formatTrialOutcome(trial, 'complete')).toBe('✓ mine (trial 2): complete');
  expect(formatTrialOutcome(trial, 'interrupted')).toBe('✗ mine (trial 2): interrupted');
});

test('a scenario that ends early says why, and how to run it again', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'mine.yaml'), SCENARIO);
  const { stderr } = await flatline(
    ['run', './mine.yaml', '--simulate', '--seed', '7', '--reporter', 'json'],
    { cwd },
  );
  expect(stderr).toMatch(
    /^■ mine: stopped after \d trials?: .* violated false_positive_rate < 20\/h; reproduce: npx flatline run \.\/mine\.yaml --seed 7 --simulate$/m,
  );
});

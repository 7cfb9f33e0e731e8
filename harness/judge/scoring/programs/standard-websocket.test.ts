import { expect, test } from 'vitest';
import { connectAt, findLiteralSymptom, forgetAt, giveUpAt } from '../../../dev/testing/connection-trials.ts';

const STANDARD = { kind: 'standard-websocket', node: 'client', at: 0 };
const CLOSING = { kind: 'websocket-closing', node: 'client', connection: 1, at: 12_000 };

test.each([
  ['was closed', [CLOSING], undefined],
  ['was only given up', [], 'open-socket'],
])('a standard WebSocket that %s on a dead link', (_, closing, defect) => {
  const events = [STANDARD, ...connectAt(0, 1), giveUpAt(12_000, 1), ...closing, ...connectAt(13_000, 2)];
  expect(findLiteralSymptom('no-leak', { end: 100_000, faults: [forgetAt(10_000)], events })?.defect).toBe(
    defect,
  );
});

import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { EVENT_LOG_SCHEMA } from '../../../base/event-log.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { readEventLog, writeEventLog } from './file.ts';

const LOG = {
  schema: EVENT_LOG_SCHEMA,
  mode: 'live',
  nodes: ['server', 'client'],
  warmup: 500,
  faults: [],
  gaps: [],
  sites: [],
  events: [{ at: 1.5, kind: 'log', node: 'client', text: 'two\nlines' }],
};

test('reads what it wrote, and names the line that is damaged', () => {
  const path = join(createTestFolder(), 'event-logs', 'idle.1.jsonl');
  expect(readEventLog(path)).toBeUndefined();
  writeEventLog(path, LOG);
  expect(readEventLog(path)).toEqual(LOG);
  appendFileSync(path, '{"at":2,');
  expect(() => readEventLog(path)).toThrow(
    expect.objectContaining({ code: 'invalid-file', where: `${path}:3` }),
  );
});

test('refuses another format', () => {
  const path = join(createTestFolder(), 'idle.1.jsonl');
  writeFileSync(path, '{"schema":"flatline-event-log/2"}\n');
  expect(() => readEventLog(path)).toThrow(expect.objectContaining({ code: 'invalid-file', where: path }));
});

import { describe, expect, test } from 'vitest';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { SAMPLE_RUN_RESULT } from '../../harness/dev/testing/results.ts';
import { describeHeartbeatSetup, formatIntervalsInUse, summarizeHeartbeatSetup } from './heartbeat-setup.ts';

const plain = SAMPLE_RUN_RESULT.scenarios[0]!;

function withRows(labels: readonly string[], changes: Partial<ScenarioResult>): ScenarioResult {
  const rows = labels.map((label) => ({ ...plain.rows[0]!, label }));
  return { ...plain, nodes: 10, topology: '10 nodes', rows, ...changes };
}

function withPatterns(...uses: readonly (readonly [label: string, interval: number])[]): ScenarioResult {
  const patterns = uses.map(([label, interval]) => {
    return { label, name: label.split(' ')[0]!, interval, rows: [label] };
  });
  const labels = uses.map(([label]) => label);
  return withRows(labels, { patterns });
}

const sentences = (...scenarios: ScenarioResult[]): string[] => describeHeartbeatSetup({ scenarios });

test('without a pattern, every link has the interval of the scenario', () => {
  expect(sentences(plain)).toEqual(['Each link carries a heartbeat every 100 ms (2 senders → 1 observer).']);
  const mesh = { ...plain, topology: '4 nodes, all to all' };
  expect(sentences(plain, mesh)).toEqual(['Each link carries a heartbeat every 100 ms.']);
  expect(summarizeHeartbeatSetup(plain)).toBe('push every 100 ms');
  expect(summarizeHeartbeatSetup({ ...plain, cluster: 'recorded' })).toBe('a heartbeat every 100 ms');
});

test('a real system has no interval that flatline knows', () => {
  const real = withRows(['etcd'], { cluster: 'real' });
  expect(sentences(real)).toEqual([]);
  expect(formatIntervalsInUse({ scenarios: [real] })).toBeUndefined();
  expect(summarizeHeartbeatSetup(real)).not.toContain('100 ms');
});

describe('patterns', () => {
  const mixed = withPatterns(
    ['swim', 100],
    ['ring', 100],
    ['push interval=1s', 1000],
    ['push interval=50ms', 50],
  );

  test('have their own interval, or else that of the scenario', () => {
    expect(sentences(mixed)).toEqual([
      '10 nodes run swim or ring with an interval of 100 ms, or push with an interval of 50 ms or 1 s.',
    ]);
  });

  test('give each configuration one interval', () => {
    const intervals = mixed.rows.map((row) => formatIntervalsInUse({ rows: [{ row, scenario: mixed }] }));
    expect(intervals).toEqual(['100 ms', '100 ms', '1 s', '50 ms']);
  });

  test('say that they changed the topology only if the scenario has a star', () => {
    expect(sentences({ ...mixed, writtenTopology: 'star' })[1]).toMatch(
      /crash .* star to all-to-all \(10 nodes\)/,
    );
    expect(sentences(mixed)).toHaveLength(1);
  });

  test('are told apart from a scenario without one', () => {
    expect(sentences(plain, withPatterns(['swim', 100]))).toEqual([
      'Without a protocol, each link carries a heartbeat every 100 ms (2 senders → 1 observer).',
      '10 nodes run swim with an interval of 100 ms.',
    ]);
  });
});

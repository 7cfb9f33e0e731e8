import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import {
  buildClusterContext,
  cutDuring,
  type LiteralCluster,
  leadDuring,
  logOpinion,
} from '../../../dev/testing/literal-cluster-logs.ts';
import { diagnoseCluster } from './diagnose.ts';
import { doubtPattern } from './unmatched-line.ts';

const PAIR = { node: 'n1', peer: 'n2', since: 14_000, at: 30_000 };
const TWO_LEADERS: Symptom = { kind: 'defect', defect: 'several-leaders', description: '', ...PAIR };
const TERMS = [leadDuring('n1', 1000), leadDuring('n2', 14_000)];
const CAUSE = 'A leader does not step down without a majority.';

function logLine(at: Ms, node: NodeId, text: string): TrialEvent {
  return { kind: 'log', at, node, text };
}

function find(symptom: Symptom, ...events: LiteralCluster['events']): ReturnType<typeof doubtPattern> {
  const context = buildClusterContext({
    faults: [cutDuring(['n1'], ['n2', 'n3'], 10_000, 40_000)],
    events: [{ kind: 'sent', at: 500, node: 'n1', peer: 'n2', message: 1, bytes: 1 }, ...events],
  });
  return doubtPattern(context, symptom, diagnoseCluster(context, symptom));
}

test('a pattern that never matched is doubted, with the line that no other pattern explains', () => {
  const line = logLine(12_000, 'n1', 'resigned');
  const suspicion = [logLine(12_000, 'n1', 'n2 left'), logOpinion(12_000, 'n1', 'suspects', 'n2')];
  const { diagnosis, events } = find(TWO_LEADERS, ...TERMS, suspicion, line)!;
  expect(diagnosis).toMatchObject({
    rule: 'no-step-down',
    cause: `${CAUSE} Or the \`stepsDown\` pattern is wrong.`,
    evidence: expect.stringMatching(/but at 12.000 s n1 logged: resigned$/),
  });
  expect(events).toContain(line);
});

test.for([
  ['the pattern has matched', [logLine(12_000, 'n1', 'retrying'), ...leadDuring('n3', 100, 200)]],
  ['the line precedes the fault', [logLine(9000, 'n1', 'retrying')]],
  ['another node logged the line', [logLine(12_000, 'n3', 'retrying')]],
  ['another pattern matched it', [logLine(12_000, 'n1', 'left'), logOpinion(12_000, 'n1', 'suspects', 'n2')]],
] as const)('a diagnosis stands if %s', ([, events]) => {
  expect(find(TWO_LEADERS, ...TERMS, events)!.diagnosis!.cause).toBe(CAUSE);
});

test.for([
  ['suspect', { kind: 'missed-detection', ...PAIR }],
  ['trust', { kind: 'no-recovery', ...PAIR }],
  ['leads', { kind: 'defect', defect: 'no-leader', description: '', ...PAIR }],
] as const)('`%s` is doubted too, with or without a diagnosis', ([name, symptom]) => {
  const { diagnosis, note } = find(symptom, logLine(12_000, 'n1', 'changed'))!;
  expect(diagnosis?.evidence ?? note).toMatch(new RegExp(`\`${name}\` pattern found no .* logged: changed$`));
});

test('`trust` is not doubted if it has matched without ending a suspicion', () => {
  const context = buildClusterContext({ events: [logLine(12_000, 'n1', 'n2 is up')] });
  const symptom: Symptom = { kind: 'no-recovery', ...PAIR };
  expect(doubtPattern({ ...context, hasGreetings: true }, symptom, undefined)).toBeUndefined();
});

/** A hand-built failure of a connection system, and results that hold it. */
import type { CheckResult } from '../../base/result/checks.ts';
import type { Failure, SequenceTimeline } from '../../base/result/failure.ts';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { deriveFindings } from '../../judge/scoring/conclusions/findings.ts';
import { SAMPLE_RESULT_WITH_CHECKS } from './results.ts';

const BASE_SCENARIO = SAMPLE_RESULT_WITH_CHECKS.scenarios[0]!;
const ROW = BASE_SCENARIO.rows[0]!;

export const SAMPLE_EXPECTATION: CheckResult = {
  condition: 'all suspected by all at the end of main',
  kind: 'expectation',
  where: 'node_modules/flatline/dist/scenarios/silent.yaml:9:5',
  level: 'fail',
  row: ROW.label,
  phase: null,
  verdict: 'fail',
  why: 'held in 0 of 1 trials; in trial 1, it was late',
  violation: { expected: 'suspect' },
};

export const SAMPLE_TIMELINE: SequenceTimeline = {
  mode: 'simulated',
  columns: ['client', 'server'],
  rows: [
    { kind: 'event', at: -500, emphasis: 'rest', node: 'client', category: 'up', text: 'UP #1' },
    {
      kind: 'event',
      at: -1,
      emphasis: 'key',
      node: 'server',
      category: 'message',
      text: 'sends ping',
      arrow: { peer: 'client', arrival: 2 },
    },
    { kind: 'event', at: 0, emphasis: 'context', node: 'client', category: 'message', text: 'receives ping' },
    {
      kind: 'fault',
      at: 0,
      emphasis: 'key',
      nodes: ['client', 'server'],
      effect: 'impairment',
      text: 'link goes silent',
      endRow: 'never',
    },
    {
      kind: 'event',
      at: 1000,
      emphasis: 'evidence',
      node: 'client',
      category: 'message',
      text: 'sends close',
      arrow: { peer: 'server', arrival: 'lost' },
    },
    { kind: 'event', at: 1500, emphasis: 'context', node: 'server', category: 'log', text: 'log: idle' },
    { kind: 'collapsed', at: 2000, until: 3000, emphasis: 'rest', text: '4 more messages' },
    { kind: 'silence', at: 3000, until: 10_000, emphasis: 'key', text: 'no traffic for 7 s' },
    {
      kind: 'event',
      at: 10_000,
      emphasis: 'evidence',
      node: 'client',
      category: 'error',
      text: 'FAILS: is still up',
    },
  ],
  notes: ['Not shown: client2.'],
};

export const SAMPLE_FAILURE: Failure = {
  checks: [{ scenario: 'silent', row: ROW.label, condition: SAMPLE_EXPECTATION.condition }],
  level: 'fail',
  scenario: 'silent',
  row: ROW.label,
  trial: 1,
  symptom: { kind: 'missed-detection', node: 'client', peer: 'server', since: 0, at: 10_000 },
  headline: 'the client missed a dead server',
  diagnosis: {
    rule: 'graceful-close',
    cause: 'A close waits.',
    evidence: 'Nobody answered.',
    fix: 'Destroy the socket.',
  },
  location: {
    file: 'src/client.js',
    line: 10,
    column: 5,
    excerpt: [
      { line: 9, text: 'expire() {' },
      { line: 10, text: '\tws.close();' },
    ],
  },
  timeline: SAMPLE_TIMELINE,
  reproduce: 'flatline run silent',
};

/** Builds a scenario of a connection system. Each check is `SAMPLE_EXPECTATION` with the given changes. */
export function buildConnectionScenario(
  name: string,
  ...checks: readonly Partial<CheckResult>[]
): ScenarioResult {
  return {
    ...BASE_SCENARIO,
    id: name,
    name,
    title: name,
    file: `node_modules/flatline/dist/scenarios/${name}.yaml`,
    cluster: 'real',
    testsConnections: true,
    hint: `Look at ${name}.`,
    again: `flatline run ${name}`,
    rows: [ROW],
    links: [],
    warnings: [],
    checks: checks.map((check) => ({ ...SAMPLE_EXPECTATION, ...check })),
  };
}

export function buildRunWithFailures(
  failures: readonly Failure[],
  scenarios: readonly ScenarioResult[] = [buildConnectionScenario('silent', {})],
): Result {
  const run = { ...SAMPLE_RESULT_WITH_CHECKS, report: 'flatline report r1', scenarios, pooled: [] };
  return { ...run, findings: deriveFindings(run), ...(failures.length > 0 && { failures }) };
}

import { expect, test } from 'vitest';
import { buildTestScenario } from '../../../dev/testing/scenarios.ts';
import { scoreScriptedTrials } from '../../../dev/testing/trials.ts';
import { readExpectations } from './expectations.ts';

test('counts `within` from the start of the phase', () => {
  const { expectations, problems } = readExpectations(
    buildTestScenario({
      warmup: '1s',
      phases: [
        { name: 'quiet', for: '5s' },
        {
          name: 'cut',
          for: '10s',
          expect: [
            { suspected: { nodes: 'n1', by: 'majority', within: '2s' } },
            { trusted: { nodes: ['n2', 'n3'] }, level: 'warn' },
          ],
        },
      ],
    }),
  );
  expect(problems).toEqual([]);
  expect(expectations).toMatchObject([
    { opinion: 'suspect', nodes: ['n1'], by: 'majority', from: 8000, until: 16_000, level: 'fail' },
    { opinion: 'trust', nodes: ['n2', 'n3'], by: 'all', from: 16_000 - 0.001, until: 16_000, level: 'warn' },
  ]);
  expect(expectations.map(({ text }) => text)).toEqual([
    'n1 suspected by majority within 2s of cut',
    'n2, n3 trusted by all at the end of cut',
  ]);
});

test.each([
  [{ suspected: { nodes: 'n9' } }, /^unknown node or group "n9"/],
  [{ suspected: { nodes: 'observer' } }, /^no node observes observer/],
  [{ suspected: { nodes: 'n1', within: '6s' } }, /^must not be longer than the phase/],
])('rejects %j', (expectation, message) => {
  const phases = [{ name: 'only', for: '5s', expect: [expectation] }];
  expect(readExpectations(buildTestScenario({ phases })).problems[0]!.message).toMatch(message);
});

test('checks the opinions of observers in every trial', async () => {
  const { result } = await scoreScriptedTrials({
    warmup: '3s',
    trials: 2,
    phases: [
      { name: 'calm', for: '5s', expect: [{ trusted: { nodes: 'senders', within: '10ms' } }] },
      {
        name: 'dead',
        for: '5s',
        faults: [{ fault: 'crash', node: 'n1' }],
        expect: [
          { suspected: { nodes: 'n1', within: '600ms' } },
          { suspected: { nodes: 'n1', within: '10ms' }, level: 'warn' },
          { trusted: { nodes: ['n2', 'n3'], by: 'any', within: '10ms' } },
          { suspected: { nodes: 'n2' } },
        ],
      },
    ],
  });
  const row = result.checks.filter((check) => check.row === 'fixed timeout=300ms');
  expect(row.map(({ condition, verdict }) => `${condition}: ${verdict}`)).toEqual([
    'senders trusted by all within 10ms of calm: pass',
    'n1 suspected by all within 600ms of dead: pass',
    'n1 suspected by all within 10ms of dead: fail',
    'n2, n3 trusted by any within 10ms of dead: pass',
    'n2 suspected by all at the end of dead: fail',
  ]);
  expect(row[2]!.why).toMatch(
    /^held in 0 of 2 trials; in trial 1, 0 of 1 observers suspected n1 at the deadline$/,
  );
  const missed = { expected: 'suspect' };
  expect(row.map(({ violation }) => violation)).toEqual([undefined, undefined, missed, undefined, missed]);
});

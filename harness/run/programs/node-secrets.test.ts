import { expect, test } from 'vitest';
import { cleanProgramOutput } from '../../base/secrets/clean-text.ts';
import type { NodeProcessSpec } from '../../catalogue/systems/run/shared/define.ts';
import { buildLeadershipTrial } from '../../dev/testing/literal-leadership.ts';
import { EventRecorder } from './event-log/recorder.ts';
import { formatCommandWithVariables, OutputTail } from './system-processes.ts';

const SPEC: NodeProcessSpec = {
  command: ['server'],
  files: { 'a.conf': 'port 6379\nrequirepass first22x\n', 'b.yaml': 'db:\n  password: "second33x"\n' },
  ready: /ready/,
};
const [BEGIN, END] = ['BEGIN', 'END'].map((word) => `-----${word} RSA PRIVATE KEY-----`) as [string, string];
const KEY_LINE = 'Ab1+'.repeat(16);

function recordLines(lines: readonly (readonly [node: string, text: string])[]): string[] {
  const recorder = new EventRecorder(buildLeadershipTrial('logged', [], []).plan, 'live');
  recorder.hideSecretsOf(formatCommandWithVariables(SPEC));
  for (const [at, [node, text]] of lines.entries())
    recorder.addProgramEvent(node, { at, action: { kind: 'log', text } });
  return recorder.buildLog(0).events.flatMap((event) => (event.kind === 'log' ? event.text : []));
}

test('the event log hides a private key of several lines, and only in the node that logs it', () => {
  const lines = recordLines([
    ['n1', BEGIN],
    ['n2', END],
    ['n2', KEY_LINE],
    ['n1', 'n2 is down'],
    ['n1', `12:00 ${KEY_LINE}`],
    ['n1', '12:00 Cd2='],
    ['n1', END],
    ['n1', KEY_LINE],
  ]);
  expect(lines).toEqual([BEGIN, END, KEY_LINE, 'n2 is down', '12:00 •••', '12:00 •••', END, KEY_LINE]);
});

test('the event log hides the passwords in the files of a node', () => {
  expect(recordLines([['n1', 'using first22x and second33x on 6379']])).toEqual([
    'using ••• and ••• on 6379',
  ]);
});

test('quoted output hides a key whose first line is cut off, or whose lines have a prefix', () => {
  const lines = [BEGIN, KEY_LINE, KEY_LINE, END, 'bad first22x'];
  const tail = new OutputTail();
  for (const line of lines) tail.add(line);
  expect(tail.quoteLines(SPEC)).toEqual(['•••', END, 'bad •••']);
  expect(cleanProgramOutput(lines.map((line) => `[db] ${line}`).join('\n'))).not.toContain('Ab1');
});

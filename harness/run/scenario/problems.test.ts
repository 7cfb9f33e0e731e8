/**
 * Tests how the problems of a scenario file are reported. Each has its line, the offending text in «», and
 * the message.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  buildScenarioYamlWithFault,
  collectScenarioErrors,
  SCENARIO_YAML_HEADER,
} from '../../dev/testing/invalid-scenarios.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';

test('reports a misspelt key once, with the nearest valid name', async () => {
  expect(
    await collectScenarioErrors(
      SCENARIO_YAML_HEADER.replace('interval', 'intervall').concat('phases: [{ name: a, for: 1s }]\n'),
    ),
  ).toEqual(['3 «intervall:» heartbeat.intervall: unknown key "intervall"; did you mean "interval"?']);
});

test('reports each detector at its place, however it is written', async () => {
  const detectors = ['phi:treshold=8', 'fixed:timeout', '5', '{ us: chen }'].map(
    (detector) => `  - ${detector}\n`,
  );
  const own = `phases: [{ name: a, for: 1s }]\ndetectors:\n${detectors.join('')}`;
  expect(await collectScenarioErrors(SCENARIO_YAML_HEADER + own)).toEqual([
    '8 «fixed:timeout» detectors[1]: expected param=value, not "timeout"',
    '9 «5» detectors[2]: expected a detector such as phi:threshold=8, or { use: phi }',
    '10 «us:» detectors[3].us: unknown key "us"; did you mean "use"?',
  ]);
  const [first] = await collectScenarioErrors(SCENARIO_YAML_HEADER + own.split('\n').slice(0, 3).join('\n'));
  expect(first).toBe(
    '7 «phi:treshold=8» detectors[0].with.treshold: unknown key "treshold"; did you mean "threshold"?',
  );
});

test('reads scenarios as other programs save them', async () => {
  const text = `${SCENARIO_YAML_HEADER.replace(/^description.*/m, 'description: café')}phases:\n  - name: a\n    for: 4 s\n    faults: [{ fault: loss, rate: 5 % }]\n`;
  const folder = createTestFolder();
  const saved: Record<string, string | Buffer> = {
    'plain.yaml': text,
    'capital.YAML': text,
    'json.json': JSON.stringify(parse(text)),
    'notepad.yaml': Buffer.from(`\uFEFF${text}`, 'utf16le'),
    'windows.yml': `\uFEFF${text.replaceAll('\n', '\r\n')}`,
    'mac.yaml': text.replaceAll('\n', '\r'),
    'fenced.yaml': `\`\`\`yaml\n${text}\`\`\`\n`,
    'copied.yaml': text.replace(/^ +|(?<=:) /gm, (spaces) => '\u00a0'.repeat(spaces.length)),
  };
  const read = Object.entries(saved).map(async ([name, content]) => {
    const path = join(folder, name);
    writeFileSync(path, content);
    const { description, phases } = (await loadScenario(path, SIMULATED_CAPABILITIES)).scenario;
    return { description, phases };
  });
  const [plain, ...others] = await Promise.all(read);
  expect(plain).toMatchObject({ description: 'café', phases: [{ for: 4000, faults: [{ rate: 0.05 }] }] });
  for (const other of others) expect(other).toEqual(plain);
});

test('a key without a value is not a default', async () => {
  expect(await collectScenarioErrors(`${SCENARIO_YAML_HEADER}seed:\n`)).toContain(
    '5 «» seed: empty: write a value, or remove the key',
  );
});

test('lists the units of durations', async () => {
  expect(
    await collectScenarioErrors(
      SCENARIO_YAML_HEADER.replace('100ms', '100 msec').concat('phases: [{ name: a, for: 1s }]\n'),
    ),
  ).toEqual([
    '3 «100» heartbeat.interval: expected a duration such as "100ms", "2s" or "1m30s" (units: us, ms, s, m, h, d, w), not "100 msec"',
  ]);
});

test('rejects durations and percentages without a unit', async () => {
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: loss, rate: 0.1, for: 3 }')),
  ).toEqual([
    '9 «0.1» phases[0].faults[0].rate: expected a percentage such as "5%" or "0.5%", not 0.1',
    '9 «3» phases[0].faults[0].for: expected a duration such as "100ms", "2s" or "1m30s" (units: us, ms, s, m, h, d, w), not 3',
  ]);
});

test('suggests the nearest fault', async () => {
  const [line] = await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: crsh, node: n1 }'));
  expect(line).toMatch(
    /^9 «crsh» phases\[0\]\.faults\[0\]\.fault: unknown fault "crsh"; did you mean "crash"\? \(known: latency, /,
  );
});

test('suggests the nearest parameter of the same fault', async () => {
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: latency, delay: 50ms, jiter: 5ms }')),
  ).toEqual(['9 «jiter:» phases[0].faults[0].jiter: unknown key "jiter"; did you mean "jitter"?']);
});

test('suggests the nearest node, and lists all', async () => {
  expect(await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: crash, node: n4 }'))).toEqual([
    '9 «n4» phases[0].faults[0].node: unknown node or group "n4"; did you mean "n1"? (known: observer, n1, n2, n3, all, senders, observers, leader, store, follower, half, rest)',
  ]);
});

test.each(['server', 'client', 'client2'])('the node %s asks for --system', async (node) => {
  expect(await collectScenarioErrors(buildScenarioYamlWithFault(`{ fault: crash, node: ${node} }`))).toEqual([
    expect.stringContaining(
      `"${node}"; only a connection system has it, so pass its file to \`run\` with --system (`,
    ),
  ]);
});

test('rejects faults on links without heartbeats', async () => {
  expect(
    await collectScenarioErrors(
      buildScenarioYamlWithFault('{ fault: loss, rate: 5%, from: observer, to: n1 }'),
    ),
  ).toEqual(['9 «{» phases[0].faults[0]: targets no link: observer sends no heartbeats to n1']);
});

test('rejects faults that the transport does not support', async () => {
  expect(
    (
      await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: bandwidth, kilobytesPerSecond: 2 }'))
    )[0],
  ).toMatch(/the oneshot transport cannot share bandwidth/);
});

test('rejects contradictory schedules', async () => {
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: pause, node: n1, at: 20s }')),
  ).toEqual(['9 «20s» phases[0].faults[0].at: the fault never starts: phase "a" ends after 10s']);
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: pause, node: n1, at: 8s, for: 3s }')),
  ).toEqual(['9 «3s» phases[0].faults[0].for: too long: phase "a" ends after 10s']);
  const late = buildScenarioYamlWithFault('{ fault: crash, node: n1, at: 9.5s }').replace('100ms', '1s');
  expect(await collectScenarioErrors(late)).toEqual([
    '9 «9.5s» phases[0].faults[0].at: too late: phase "a" ends after 10s, and a crash can start up to one interval (1s) after `at`',
  ]);
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: pause, node: n1, every: 2s }')),
  ).toEqual(['9 «2s» phases[0].faults[0].every: a repeated fault also needs `for`, its duration']);
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: pause, node: n1, every: 2s, for: 3s }')),
  ).toEqual([
    '9 «3s» phases[0].faults[0].for: must not be longer than `every`, or the fault would overlap itself',
  ]);
  expect(
    await collectScenarioErrors(buildScenarioYamlWithFault('{ fault: pause, node: n1, times: 3 }')),
  ).toEqual(['9 «3» phases[0].faults[0].times: also needs `every`, the time between repetitions']);
});

test.each(['> 99%', '>99%', '>= 99%'])('asks for quotes around the threshold %s', async (limit) => {
  expect(await collectScenarioErrors(`duration: 1m\nthresholds:\n  query_accuracy: ${limit}\n`)).toEqual([
    expect.stringMatching(/^3 .* YAML needs quotes around a value that starts with > or \|, as in "> 99%"$/),
  ]);
});

test('does not suggest a short key that has little in common with the unknown one', async () => {
  const problems = await collectScenarioErrors(
    buildScenarioYamlWithFault('{ fault: bandwidth, rate: 1kB/s }'),
  );
  expect(problems).toContainEqual(expect.stringMatching(/unknown key "rate" \(known: .*kilobytesPerSecond/));
});

test('reports the first syntax error of a YAML file', async () => {
  expect(
    await collectScenarioErrors(`${SCENARIO_YAML_HEADER}warmup: 2s\nphases: [{ name: a, for: 1s }]\n`),
  ).toEqual(['5 «warmup:» duplicate key']);
  expect(await collectScenarioErrors('heartbeat: interval: 100ms\nwarmup 1s\n\tphases: []\n')).toEqual([
    '1 «interval:» found a key inside a value: move the key to its own line, or put text that contains ": " in quotes',
  ]);
  expect(await collectScenarioErrors('description: x\nwarmup 1s\nphases: []\n')).toEqual([
    '2 «warmup» expected ": " after the key, on the same line',
  ]);
  expect(await collectScenarioErrors('phases: [1, 2\ndescription: x\n')).toEqual([
    '2 «description:» a { or [ above this line is not closed',
  ]);
  expect(await collectScenarioErrors('phases: *rest\n')).toEqual([
    '1 «*rest» unknown alias *rest: there is no &rest before it',
  ]);
});

test('rejects an empty file and plain text', async () => {
  expect(await collectScenarioErrors('')).toEqual(['1 «» the file is empty: start with "duration: 1m"']);
  expect(await collectScenarioErrors('hello\n')).toEqual([
    '1 «hello» expected key-value pairs, such as "duration: 1m" and "faults: …"',
  ]);
});

test('suggests the key that may be the misspelt name of a fault', async () => {
  const [line] = await collectScenarioErrors(buildScenarioYamlWithFault('{ falt: crash, node: n1 }'));
  expect(line).toMatch(/^9 «{» phases\[0\]\.faults\[0\]\.fault: missing; is "falt" a typo\? \(known: /);
});

test('rejects invalid detectors', async () => {
  const detectors = (list: string): string =>
    `${SCENARIO_YAML_HEADER}phases: [{ name: a, for: 1s }]\ndetectors: ${list}\n`;
  expect((await collectScenarioErrors(detectors('[{ use: pfi }]')))[0]).toMatch(
    /^6 «pfi» detectors\[0\]\.use: unknown detector "pfi"; did you mean "phi"\?/,
  );
  expect(await collectScenarioErrors(detectors('[{ use: phi, with: { treshold: 3 } }]'))).toEqual([
    '6 «treshold:» detectors[0].with.treshold: unknown key "treshold"; did you mean "threshold"?',
  ]);
  expect((await collectScenarioErrors(detectors('[{ use: phi, grid: { threshold: [1, -1] } }]')))[0]).toMatch(
    /^6 «\[1» detectors\[0\]\.grid\.threshold: must be above 0, not -1$/,
  );
  expect(await collectScenarioErrors(detectors('[{ use: phi }, { use: phi }]'))).toEqual([
    '6 «[{» detectors: "phi" is listed twice',
  ]);
  const both = '[{ use: phi, with: { threshold: 3 }, grid: { threshold: [1, 2] } }]';
  expect(await collectScenarioErrors(detectors(both))).toEqual([
    '6 «threshold:» detectors[0].grid.threshold: "threshold" is in both `with` and `grid`: remove one of them',
  ]);
  expect((await collectScenarioErrors(detectors('[{ use: ./nowhere.ts }]')))[0]).toMatch(
    /^6 «\.\/nowhere\.ts» detectors\[0\]\.use: detector file \.\/nowhere\.ts not found/,
  );
});

test('rejects a detector that fails on regular heartbeats', async () => {
  const folder = createTestFolder();
  const path = join(folder, 'broken.ts');
  const source = new URL('../../base/detector.ts', import.meta.url).href;
  const zod = import.meta.resolve('zod');
  writeFileSync(
    path,
    `import { defineDetector } from ${JSON.stringify(source)};
import * as z from ${JSON.stringify(zod)};
export default defineDetector({ name: 'broken', title: 'b', cite: 'c', rule: 'r', params: {}, grid: () => ({}),
  create: () => ({ heartbeat: (at, seq) => (seq < 5 ? at + 100 : Number.NaN) }) });\n`,
  );
  const [line] = await collectScenarioErrors(
    `${SCENARIO_YAML_HEADER}phases: [{ name: a, for: 1s }]\ndetectors: [{ use: ./broken.ts }]\n`,
    'yaml',
    folder,
  );
  expect(line).toMatch(
    /detectors\[0\]: broken failed on a regular heartbeat: the deadline after heartbeat 5 is not a number/,
  );
});

test('shows the path of a problem in a TypeScript scenario', async () => {
  const text = `export default { description: 'x', topology: { shape: 'star', senders: 3 }, heartbeat: { interval: '100ms' }, warmup: '1s', phases: [{ name: 'a', for: '1s', fault: [] }] };\n`;
  expect(await collectScenarioErrors(text, 'ts')).toEqual([
    'FILE, phases[0].fault: unknown key "fault"; did you mean "faults"?',
  ]);
  expect((await collectScenarioErrors('export const x = 1;\n', 'ts'))[0]).toContain('no default export');
});

test('reports all problems of a file in its order', async () => {
  const lines = await collectScenarioErrors(
    buildScenarioYamlWithFault('{ fault: crash, node: n9 }\n      - { fault: pause, node: n8, at: 99s }'),
  );
  expect(lines.map((line) => line.split(' ').slice(0, 2).join(' '))).toEqual([
    '9 «n9»',
    '10 «n8»',
    '10 «99s»',
  ]);
});

test('escapes control characters of the file', async () => {
  const [line] = await collectScenarioErrors(
    buildScenarioYamlWithFault('{ fault: "\\e[2Jcrash", node: n1 }'),
  );
  expect(line).toContain('\\u001b[2Jcrash');
  expect(line).not.toContain('\u001b');
});

test('rejects values that timers and Toxiproxy do not support', async () => {
  expect(
    (
      await collectScenarioErrors(
        buildScenarioYamlWithFault('{ fault: loss, rate: 5% }').replace('100ms', '1us'),
      )
    )[0],
  ).toMatch(/^3 «1us» heartbeat\.interval: must be at least 1ms/);
  expect(
    await collectScenarioErrors(
      buildScenarioYamlWithFault('{ fault: latency, delay: 0.2ms, jitter: 99999999h }'),
    ),
  ).toEqual([
    expect.stringMatching(/^9 «0\.2ms» phases\[0\]\.faults\[0\]\.delay: /),
    expect.stringMatching(/^9 «99999999h» phases\[0\]\.faults\[0\]\.jitter: .*1h/),
  ]);
});

test('rejects a scenario without scored phases', async () => {
  expect(
    await collectScenarioErrors(`${SCENARIO_YAML_HEADER}phases: [{ name: a, for: 1s, score: false }]\n`),
  ).toEqual(['5 «[{» phases: nothing to score: every phase has `score: false`']);
});

test('finds the errors of all parts in one pass', async () => {
  const text = `duraton: 60s
duration: 60
faults:
  - { fault: loss, los: 5% }
  - { fault: crash, node: sender, at: 2s }
thresholds:
  detection_tim: < 1s
`;
  const lines = (await collectScenarioErrors(text)).map((line) => Number.parseInt(line, 10));
  expect(lines).toEqual([1, 2, 4, 4, 5, 7]);
});

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { contractOf } from '../../judge/contract/index.ts';
import { loadDetector, registerObjectDetector } from '../loading/load.ts';
import { warnOfDetectorTimers } from './warnings.ts';

const CONTEXT = { interval: 1000 };

function loadObject(source) {
  return loadDetector({ detector: 'mine', file: registerObjectDetector(defineDetector(source)) });
}

function loadFile(top, heartbeat) {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'mine.mjs': `import { defineDetector } from 'flatline'; ${top}
export default defineDetector({ create: () => ({ heartbeat: ${heartbeat} }) });`,
  });
  return loadDetector({ detector: 'mine', file: join(folder, 'mine.mjs') });
}

function suspectAfterThreeSeconds(now) {
  const create = () => {
    let last = now();
    return {
      heartbeat() {
        last = now();
      },
      suspicion: () => (now() - last < 3000 ? 0 : 1),
    };
  };
  return { level: { threshold: () => 1, create } };
}

test.each([
  () => Date.now(),
  () => Date.parse(new Date().toISOString()),
  () => performance.now(),
  () => 1000 * process.uptime(),
  () => Number(process.hrtime.bigint()) / 1e6,
  () => 1000 * process.hrtime([1, 9e8])[0] + process.hrtime([1, 9e8])[1] / 1e6,
])('%s follows the heartbeats and the search for the deadline', async (now) => {
  const detector = (await loadObject(suspectAfterThreeSeconds(now))).create({}, CONTEXT);
  expect(detector.heartbeat(50_250, 0, 0)).toBeCloseTo(53_250, 2);
  expect([detector.suspicion(53_249), detector.suspicion(53_251)]).toEqual([0, 1]);
});

test('create sees the time of the first heartbeat, and a deadline may be a date', async () => {
  const dates = [];
  const create = () => {
    const created = new Date();
    return {
      heartbeat() {
        dates.push(created.toISOString());
        return Date.now() + 500;
      },
    };
  };
  const detector = (await loadObject({ create })).create({}, CONTEXT);
  expect([detector.heartbeat(7000, 0, 0), detector.heartbeat(8000, 1, 0)]).toEqual([7500, 8500]);
  expect(dates.at(-1)).toBe('2025-01-01T00:00:07.000Z');
});

test('the state of a family, which tuning calls directly, gets the clock', async () => {
  const create = () => ({
    centre: 0,
    spread: 10,
    heartbeat() {
      this.centre = Date.now() + 1000;
    },
  });
  const { family } = await loadObject({
    params: { k: 2 },
    family: { param: 'k', margin: ({ k }) => k, create },
  });
  const state = family.create({ k: 2 }, CONTEXT);
  state.heartbeat(4000, 0, 0);
  expect(state).toMatchObject({ centre: 5000, spread: 10 });
});

test.each([
  ['saved when its module loads', 'const { now } = Date;', '() => now() + 5'],
  ['imported by name', "import { hrtime } from 'node:process';", '() => 1000 * hrtime()[0] + 5'],
  ['imported as uptime', "import { uptime } from 'node:process';", '() => 1000 * uptime() + 5'],
  ['rarely read', '', '(at, seq) => (seq > 5000 ? performance.now() : at) + 5'],
])('supplies a clock that is %s', async (_, top, heartbeat) => {
  expect((await loadFile(top, heartbeat)).create({}, CONTEXT).heartbeat(9e6, 9000, 0)).toBe(9e6 + 5);
});

test('the phase is 0 unless one is given', async () => {
  const { create } = await loadObject({ create: (_, { phase }) => ({ heartbeat: (at) => at + 1 + phase }) });
  const deadlines = [CONTEXT, { ...CONTEXT, phase: 0.5 }].map((context) =>
    create({}, context).heartbeat(0, 0, 0),
  );
  expect(deadlines).toEqual([1, 1.5]);
});

test('a detector that reads no clock is not wrapped', async () => {
  const instance = { heartbeat: (at) => at + 1 };
  expect((await loadObject({ create: () => instance })).create({}, CONTEXT)).toBe(instance);
});

test('the real clocks are back after a call that throws', async () => {
  const before = [Date, performance.now, process.hrtime, process.uptime, setTimeout];
  const definition = await loadFile('', '() => { throw new Error(`at ` + performance.now()); }');
  expect(() => definition.create({}, CONTEXT).heartbeat(12, 0, 0)).toThrow('at 12');
  expect([Date, performance.now, process.hrtime, process.uptime, setTimeout]).toEqual(before);
});

test('a timer is cancelled, and a warning names its line', async () => {
  const definitions = [
    await loadFile('', '(at) => (setInterval(() => {}, 5), at + 1)'),
    await loadFile('', '() => Date.now() + 1'),
  ];
  const resources = process.getActiveResourcesInfo();
  definitions[0].create({}, CONTEXT).heartbeat(0, 0, 0);
  expect(process.getActiveResourcesInfo()).toEqual(resources);
  const candidates = ['timed', 'healthy'].map((detector) => ({ detector, params: {} }));
  expect(warnOfDetectorTimers(candidates, definitions, 1000)).toMatchObject([
    {
      id: 'detector-timer',
      message: expect.stringMatching(/^timed calls setInterval\(\) at \S*mine\.mjs:2:\d+/),
    },
  ]);
});

test('a detector that reads the clock follows the contract', () => {
  const definition = defineDetector(suspectAfterThreeSeconds(() => Date.now()));
  for (const { check } of contractOf(definition, { manyHeartbeats: 1000 })) expect(check).not.toThrow();
});

test('a busy wait ends', async () => {
  const definition = await loadFile(
    '',
    '() => { const end = Date.now() + 3; while (Date.now() < end); return Date.now(); }',
  );
  expect(definition.create({}, CONTEXT).heartbeat(50, 0, 0)).toBe(53);
});

import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { SettingsFileReadOptions } from './find.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const liveness = systems['kubernetes:liveness']!;

function read(text: string, source: Partial<SettingsFileReadOptions> = {}) {
  return readSystemSettings(liveness, text, { path: 'a', ...source });
}

function probe(timeout: number, period: number, failureThreshold: number) {
  return { timeoutSeconds: timeout * 1000, periodSeconds: period * 1000, failureThreshold };
}

const POD = `Name:         api-0
Annotations:  kubectl.kubernetes.io/last-applied-configuration:
                {"args":["--leader-elect-lease-duration=99s"]}
Containers:
  api:
    Image:      api:1
    Args:
      --leader-elect-lease-duration=30s
    Liveness:   http-get http://:8080/up delay=30s timeout=5s period=20s #success=1 #failure=6
    Readiness:  http-get http://:8080/up delay=5s timeout=1s period=10s #success=1 #failure=3
    Startup:    tcp-socket :8080 delay=0s timeout=2s period=5s #success=1 #failure=60
`;
const SIDECAR = `  proxy:
    Image:     proxy:1
    Liveness:  exec [sh -c test -e /up
exit $?
] delay=0s timeout=3s period=15s #success=1 #failure=2
Events:
  Warning  Unhealthy  2m  kubelet  Liveness probe failed: context deadline exceeded
`;

test.each(['\n', '\r\n'])('describe: only the liveness probe counts, with line ends %j', (end) => {
  expect(read(POD.replaceAll('\n', end))).toMatchObject({
    values: probe(5, 20, 6),
    lines: { timeoutSeconds: [9] },
  });
});

test('describe: one of several containers must be chosen', () => {
  expect(() => read(POD + SIDECAR)).toThrow(
    expect.objectContaining({ fix: expect.stringContaining('a:api') }),
  );
  expect(read(POD + SIDECAR, { choice: 'api' }).values).toEqual(probe(5, 20, 6));
  expect(read(POD + SIDECAR, { choice: 'proxy' }).values).toEqual(probe(3, 15, 2));
});

test('describe: arguments count, earlier ones in annotations do not', () => {
  expect(readSystemSettings(systems['kubernetes']!, POD, { path: 'a' }).values['lease-duration']).toBe(
    30_000,
  );
});

test('describe: the output is never changed', () => {
  const changed = applySettingChanges(liveness, POD, { failureThreshold: 10 });
  expect(changed).toMatchObject({ text: POD, notes: [expect.stringContaining('manifest')] });
});

const POINTER = '/spec/template/spec/containers/2';
const operation = (path: string, value: unknown, op = 'replace') => ({
  op,
  path: `${POINTER}/${path}`,
  value,
});
const VALUES = { timeoutSeconds: 15, periodSeconds: 30, failureThreshold: 10 };
const BY_PATH = [
  operation('livenessProbe/timeoutSeconds', 1, 'test'),
  ...Object.entries(VALUES).map(([name, value]) => operation(`livenessProbe/${name}`, value)),
  operation('readinessProbe/timeoutSeconds', 2),
];
const WHOLE = [operation('livenessProbe', VALUES), operation('readinessProbe', { periodSeconds: 5 })];
const merge = (livenessProbe: object) => ({
  spec: { template: { spec: { containers: [{ name: 'app', livenessProbe }] } } },
});
const pretty = (patch: unknown): string => JSON.stringify(patch, undefined, 2);
const command = (patch: unknown, name = 'shop'): string =>
  `kubectl -n web patch deployment ${name} --type='json' -p='${pretty(patch)}'\n`;

test.each([
  ['by path', command(BY_PATH)],
  ['a whole probe', command(WHOLE)],
  ['a strategic merge', `kubectl patch deploy/shop \\\n  --patch '${JSON.stringify(merge(VALUES))}'\n`],
  ['with escaped quotes', `oc patch dc shop -p ${JSON.stringify(JSON.stringify(merge(VALUES)))}\n`],
  ['in a variable', `PATCH='${pretty(BY_PATH)}'\nkubectl patch ds shop --type json -p "$PATCH"\n`],
  ['in a here-document', `kubectl patch ds shop --patch "$(cat <<EOF\n${pretty(merge(VALUES))}\nEOF\n)"\n`],
  ['in several commands', BY_PATH.map((operation) => command([operation])).join('')],
  ['in a JSON file', pretty(BY_PATH)],
  [
    'in a YAML file',
    BY_PATH.map(({ op, path, value }) => `- op: ${op}\n  path: ${path}\n  value: ${value}\n`).join(''),
  ],
])('a patch %s is read, and only its number is changed', (_, text) => {
  expect(read(text).values).toEqual(probe(15, 30, 10));
  const changed = applySettingChanges(liveness, text, { failureThreshold: 4 });
  expect(changed).toMatchObject({ text: text.replace('10', '4'), notes: [] });
});

test('a whole probe has the defaults for what it leaves out, and nothing is added to it', () => {
  const text = command([operation('livenessProbe', { timeoutSeconds: 5 })]);
  expect(read(text).values).toEqual(probe(5, 10, 3));
  const changed = applySettingChanges(liveness, text, { failureThreshold: 4 });
  expect(changed).toMatchObject({ text, notes: [expect.stringContaining('failureThreshold')] });
});

test.each([
  ['by path', 'a', command([operation('livenessProbe/timeoutSeconds', 5)])],
  ['merged', 'a', command(merge({ timeoutSeconds: 5 }))],
  ['merged from a file', 'probe-patch.json', pretty(merge({ timeoutSeconds: 5 }))],
])('what a patch %s leaves out is unknown', (_, path, text) => {
  expect(() => read(text, { path })).toThrow(
    expect.objectContaining({ where: expect.stringMatching(/:\d+$/) }),
  );
  expect(read(text, { path, useDefaults: true }).values).toEqual(probe(5, 10, 3));
  const given = { periodSeconds: 20_000, failureThreshold: 6 };
  expect(read(text, { path, given }).values).toEqual(probe(5, 20, 6));
});

test('patches of two objects are not mixed', () => {
  const text = command(BY_PATH) + command([operation('livenessProbe', { timeoutSeconds: 5 })], 'cart');
  expect(() => read(text)).toThrow(expect.objectContaining({ fix: expect.stringContaining('a:shop') }));
  expect(read(text, { choice: 'cart' }).values).toEqual(probe(5, 10, 3));
});

test('a value from a variable of the shell is refused with its line', () => {
  const text = `kubectl patch ds a --type json \\\n -p '[{"op": "add", "path": "${POINTER}/livenessProbe/timeoutSeconds", "value": '$WAIT'}]'\n`;
  expect(() => read(text)).toThrow(expect.objectContaining({ where: 'a:2' }));
});

test.each([
  ['removes the probe', operation('livenessProbe', undefined, 'remove')],
  ['changes only its delay', operation('livenessProbe/initialDelaySeconds', 60)],
])('a patch that %s is not answered with the defaults', (_, patch) => {
  expect(() => read(command([patch]))).toThrow(
    expect.objectContaining({ where: expect.stringMatching(/:\d+$/) }),
  );
});

import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { SettingValues } from '../model/define.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const SESSION = 'session.timeout.ms';

function read(system: string, text: string, given?: SettingValues) {
  return readSystemSettings(systems[system]!, text, { path: 'a', given });
}

const MANAGER = `package main

func main() {
	leaseDuration := 100 * time.Second
	renewDeadline := 80 * time.Second
	retry := 20 * time.Second
	m, err := ctrl.NewManager(cfg, ctrl.Options{
		LeaseDuration: &leaseDuration,
		RenewDeadline: &renewDeadline,
		RetryPeriod:   &retry,
	})
}
`;

test('Go: pointers to variables, with the lines of their values', () => {
  expect(read('kubernetes', MANAGER)).toMatchObject({
    values: { 'lease-duration': 100_000, 'renew-deadline': 80_000, 'retry-period': 20_000 },
    lines: { 'lease-duration': [4], 'renew-deadline': [5], 'retry-period': [6] },
  });
});

test.each([
  [
    'Go',
    'const wait = 20\n\nfunc f() {\n\tc := sarama.NewConfig()\n\tc.Consumer.Group.Session.Timeout = time.Duration(wait) * time.Second\n}\n',
  ],
  [
    'Go, a group below its use',
    'func f() {\n\tc := sarama.NewConfig()\n\tc.Consumer.Group.Session.Timeout = wait\n}\n\nconst (\n\twait time.Duration = 20 * time.Second\n)\n',
  ],
  [
    'Java',
    'class A {\n  private static final int WAIT = 20_000;\n  void f() {\n    p.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, WAIT);\n  }\n}\n',
  ],
  ['Java, as a string', 'int wait = 20000;\np.setProperty("session.timeout.ms", String.valueOf(wait));\n'],
  [
    'TypeScript',
    'const WAIT: number = 20 * 1000; // ms\nkafka.consumer({ groupId: "a", sessionTimeout: WAIT });\n',
  ],
  [
    'JavaScript, in seconds',
    'const sessionTimeout = 20;\nkafka.consumer({\n  sessionTimeout: sessionTimeout * 1000,\n});\n',
  ],
  [
    'JavaScript, with a unit of its own',
    'const SECONDS = 1000;\nconst wait = 20 * SECONDS;\nkafka.consumer({ sessionTimeout: wait });\n',
  ],
  [
    'JavaScript, as a shorthand',
    'const sessionTimeout = 20000;\nkafka.consumer({ groupId, sessionTimeout });\n',
  ],
  [
    'Python',
    'WAIT = 20000\n\ndef main():\n    c = Consumer({\n        "session.timeout.ms": WAIT,\n    })\n',
  ],
  [
    'Python, as an argument',
    'session_timeout_ms = 20000\nc = KafkaConsumer("a", session_timeout_ms=session_timeout_ms)\n',
  ],
  [
    'C#',
    'var wait = 20000;\nvar config = new ConsumerConfig\n{\n    GroupId = "a",\n    SessionTimeoutMs = wait\n};\n',
  ],
])('a variable is read: %s', (_, text) => {
  expect(read('kafka', text).values[SESSION]).toBe(20_000);
});

test.each<[kind: string, line: number, text: string]>([
  [
    'assigned twice',
    3,
    'let wait = 20000;\nif (slow) wait = 60000;\nkafka.consumer({ sessionTimeout: wait });\n',
  ],
  [
    'assigned twice in Python',
    4,
    'WAIT = 20000\nif slow:\n    WAIT = 60000\nConsumer({"session.timeout.ms": WAIT})\n',
  ],
  [
    'assigned twice under the name of the setting',
    3,
    'SESSION_TIMEOUT_MS = 20000\nSESSION_TIMEOUT_MS *= 2\nConsumer({"session.timeout.ms": SESSION_TIMEOUT_MS})\n',
  ],
  [
    'changed before a shorthand',
    3,
    'let sessionTimeout = 20000;\nsessionTimeout *= 2;\nkafka.consumer({ sessionTimeout });\n',
  ],
  ['assigned in a branch', 3, 'if slow:\n    WAIT = 60000\nConsumer({"session.timeout.ms": WAIT})\n'],
  [
    'hidden by a parameter',
    3,
    'const wait = 20000;\nfunction start(wait) {\n  kafka.consumer({ sessionTimeout: wait });\n}\n',
  ],
  ['the default of a parameter', 2, 'def start(wait=20000):\n    KafkaConsumer(session_timeout_ms=wait)\n'],
  [
    'set by a flag',
    4,
    'wait := 20 * time.Second\nflag.DurationVar(&wait, "wait", wait, "")\nc := sarama.NewConfig()\nc.Consumer.Group.Session.Timeout = wait\n',
  ],
  ['the result of a call', 2, 'const wait = load(20000);\nkafka.consumer({ sessionTimeout: wait });\n'],
  ['a sum', 2, 'const wait = 20000 + extra;\nkafka.consumer({ sessionTimeout: wait });\n'],
  ['a sum without a variable', 1, 'kafka.consumer({ sessionTimeout: 20000 + extra });\n'],
  [
    'from the environment',
    2,
    'const wait = process.env.WAIT || 20000;\nkafka.consumer({ sessionTimeout: wait });\n',
  ],
  ['imported, with a unit in its name', 1, 'kafka.consumer({ sessionTimeout: waitSeconds * 1000 });\n'],
])('a value that is %s is refused with its line', (_, line, text) => {
  expect(() => read('kafka', text)).toThrow(expect.objectContaining({ where: `a:${line}` }));
  expect(read('kafka', text, { [SESSION]: 12_000 }).values[SESSION]).toBe(12_000);
});

test.each([
  ['1000 * 2.5', 2500],
  ['3000 * 1.1', 3300],
  ['1.5 * 60 * 1000', 90_000],
])('decimal factors: %s', (written, value) => {
  const text = `var io = new Io(server, {\n  pingInterval: ${written},\n})\n`;
  expect(read('socket-io', text).values['pingInterval']).toBe(value);
});

test('a variable that follows the name of a setting in a list is not its value', () => {
  const variables = 'const sessionTimeout = 20000;\nconst heartbeatInterval = 5000;\n';
  const uses =
    'log(sessionTimeout, heartbeatInterval);\nkafka.consumer({ sessionTimeout, heartbeatInterval });\n';
  expect(read('kafka', variables + uses).values).toMatchObject({
    [SESSION]: 20_000,
    'heartbeat.interval.ms': 5000,
  });
});

test('a change goes into the assignment', () => {
  const changed = applySettingChanges(systems['kubernetes']!, MANAGER, { 'lease-duration': 120_000 });
  expect(changed.text).toBe(MANAGER.replace('100 *', '120 *'));
  expect(changed.notes).toEqual([]);
});

test.each([
  [
    'has another use',
    'const wait = 20000;\nsetTimeout(stop, wait);\nkafka.consumer({ sessionTimeout: wait });\n',
  ],
  ['is only a factor', 'const wait = 20;\nkafka.consumer({ sessionTimeout: wait * 1000 });\n'],
])('a variable that %s is not changed', (_, text) => {
  const changed = applySettingChanges(systems['kafka']!, text, { [SESSION]: 60_000 });
  expect(changed.text).toBe(text);
  expect(changed.notes).toEqual([expect.stringContaining('wait')]);
});

test.each([
  ['that is not assigned here', 'kafka.consumer({\n  sessionTimeout,\n});\n'],
  [
    'that is a parameter',
    'function start({ sessionTimeout }) {\n  kafka.consumer({ groupId, sessionTimeout });\n}\n',
  ],
])('a shorthand %s is not answered with the default', (_, text) => {
  expect(() => read('kafka', text)).toThrow(expect.objectContaining({ where: 'a:2' }));
});

test.each(['time.Second * 20', 'ptr.To(20 * time.Second)'])('Go: %s is read and changed', (value) => {
  const text = `options := ctrl.Options{\n\tLeaseDuration: ${value},\n}\n`;
  expect(read('kubernetes', text).values['lease-duration']).toBe(20_000);
  const changed = applySettingChanges(systems['kubernetes']!, text, { 'lease-duration': 30_000 });
  expect(changed.text).toBe(text.replace('20', '30'));
});

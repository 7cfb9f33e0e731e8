import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

/** Each program sets the first setting twice: to 60 s, and further down to 30 s. */
test.each<[language: string, system: string, setting: string, text: string]>([
  [
    'Java',
    'kafka',
    'session.timeout.ms',
    'void a() { props.put("session.timeout.ms", 60000); }\nvoid b() { props.put("session.timeout.ms", 30000); }\n',
  ],
  [
    'Java, for two objects',
    'kafka',
    'session.timeout.ms',
    'void a() {\n  one.put(SESSION_TIMEOUT_MS_CONFIG, 60000);\n  two.put(SESSION_TIMEOUT_MS_CONFIG, 30000);\n}\n',
  ],
  [
    'Go',
    'rabbitmq',
    'heartbeat',
    'a := amqp.Config{\n\tHeartbeat: 60 * time.Second,\n}\nb := amqp.Config{\n\tHeartbeat: 30 * time.Second,\n}\n',
  ],
  [
    'Go, in functions with several results',
    'temporal:activities',
    'HeartbeatTimeout',
    ['60', '30']
      .map(
        (s) =>
          `func Run() (int, error) {\n\tActivityOptions{\n\t\tHeartbeatTimeout: ${s} * time.Second,\n\t}\n}\n`,
      )
      .join(''),
  ],
  [
    'TypeScript',
    'kafka',
    'session.timeout.ms',
    'a = kafka.consumer({\n  sessionTimeout: 60000,\n});\nb = kafka.consumer({\n  sessionTimeout: 30000,\n});\n',
  ],
  [
    'Python',
    'kafka',
    'session.timeout.ms',
    'a = KafkaConsumer(\n    session_timeout_ms=60000,\n)\nb = KafkaConsumer(\n    session_timeout_ms=30000,\n)\n',
  ],
  [
    'C#',
    'kafka',
    'session.timeout.ms',
    'var a = new ConsumerConfig {\n  SessionTimeoutMs = 60000,\n};\nvar b = new ConsumerConfig {\n  SessionTimeoutMs = 30000,\n};\n',
  ],
])('%s: two blocks are a question, and only the chosen one changes', (_, name, setting, text) => {
  const system = systems[name]!;
  const lines = text.split('\n').flatMap((line, i) => (/[63]0/.test(line) ? [String(i + 1)] : []));
  const read = (choice?: string) => readSystemSettings(system, text, { path: 'a', choice }).values[setting];
  expect(() => read()).toThrow(`the settings file has several values for ${setting}`);
  expect(lines.map(read)).toEqual([60_000, 30_000]);
  const changed = applySettingChanges(system, text, { [setting]: 90_000 }, { path: 'a', choice: lines[0] });
  expect(changed.text).toBe(text.replace('60', '90'));
});

test('a block keeps its settings together', () => {
  const block = (lease: number, deadline: number, retry: number) =>
    `run(LeaderElectionConfig{\n\tLeaseDuration: ${lease} * time.Second,\n\tRenewDeadline: ${deadline} * time.Second,\n\tRetryPeriod: ${retry} * time.Second,\n})\n`;
  const text = block(60, 15, 5) + block(30, 20, 2);
  const { values } = readSystemSettings(systems['kubernetes']!, text, { path: 'a', choice: '2' });
  expect(values).toEqual({ 'lease-duration': 60_000, 'renew-deadline': 15_000, 'retry-period': 5000 });
});

test.each([
  'session.timeout.ms=60000\npattern=[%d{x}\nsession.timeout.ms=30000\n',
  'void a() {\n  props.put("session.timeout.ms", 60000);\n  props.put("session.timeout.ms", 30000);\n}\n',
])('the last one counts where it replaces the others: %j', (text) => {
  expect(readSystemSettings(systems['kafka']!, text, { path: 'a' }).values['session.timeout.ms']).toBe(
    30_000,
  );
});

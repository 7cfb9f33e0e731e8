import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import { rejectFileOfOtherSystem } from './recognize.ts';

function otherThan(name: string, text: string, hasSettings: boolean): string | undefined {
  try {
    rejectFileOfOtherSystem(name, systems[name]!, { path: 'a', text, hasSettings });
  } catch (error) {
    return /--system (\S+)$/.exec((error as { fix: string }).fix)![1];
  }
  return undefined;
}

test.each([
  ['celery', 'broker_url = "redis://redis:6379/0"\nbroker_heartbeat = 10', true, 'celery:redis'],
  ['celery', 'app = Celery("a", broker="rediss://redis/0")', false, 'celery:redis'],
  ['celery', "app.conf.broker_url = os.environ.get('BROKER', 'redis://redis/0')", false, 'celery:redis'],
  ['celery', '    environment:\n      CELERY_BROKER_URL: redis://redis/0', false, 'celery:redis'],
  ['celery:redis', 'broker_url = "redis://redis:6379/0"', false, undefined],
  ['celery', 'app = Celery("a", broker="amqp://rabbit//", backend="redis://redis/0")', false, undefined],
  ['celery', '# broker_url = "redis://redis:6379/0"\nbroker_url = "amqp://rabbit//"', false, undefined],
  ['redis', 'port 26379\nsentinel monitor mymaster 10.0.0.1 6379 2', false, 'redis-sentinel'],
  ['redis', 'repl-timeout 60\nsentinel monitor mymaster 10.0.0.1 6379 2', true, undefined],
  ['redis-sentinel', 'sentinel monitor mymaster 10.0.0.1 6379 2', false, undefined],
  ['bullmq', "new Queue('mail', { redis, settings: { lockDuration: 30000 } });", true, 'bullmq:bull'],
  ['bullmq', "new Worker('mail', send, { lockDuration: 30000 });", true, undefined],
])('--system %s with %j: rather %s', (name, text, hasSettings, expected) => {
  expect(otherThan(name, text, hasSettings)).toBe(expected);
});

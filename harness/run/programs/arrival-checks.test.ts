import { expect, test } from 'vitest';
import { readHostTime } from '../cluster/host-time.ts';
import { TrialArrivalChecks } from './arrival-checks.ts';
import { TransitMatcher } from './connection/transits.ts';

const LINK = { from: 'client', to: 'server' };
const faultEvent = (fault, impairment) => ({
  fault,
  effect: { kind: 'impairment', links: [LINK], impairment },
});

/** Sends two messages into a delay of 500 ms, and reports both as delivered after `took`. */
async function checkMessages(took, key = 'client 0') {
  const checks = new TrialArrivalChecks('tcp');
  const matcher = new TransitMatcher((link, transit) => checks.add(link, transit));
  await checks.track([LINK], { delay: 500 }, async () => async () => undefined);
  const origin = readHostTime();
  const observe = (after, node, action) =>
    matcher.add({
      at: origin + after,
      node,
      peer: node === 'server' ? 'client' : 'server',
      key: key || undefined,
      action,
    });
  if (key) observe(1, 'server', { kind: 'open' });
  observe(10, 'client', { kind: 'sent', message: 1, bytes: 5 });
  observe(20, 'client', { kind: 'sent', message: 2, bytes: 5 });
  observe(20 + took, 'server', { kind: 'delivered', message: 2 });
  return checks.summarise({ faultEvents: [faultEvent('latency', { delay: 500 })] }, origin);
}

test('accepts the messages of a connection that took their delay', async () => {
  expect(await checkMessages(500)).toMatchObject({ checked: 2, early: 0, uncheckedFaults: [] });
});

test('finds the message of a connection that came early', async () => {
  const earliest = { link: 'client-server', sentAt: 20, minDelay: 500, delay: 495 };
  expect(await checkMessages(495)).toMatchObject({ checked: 2, early: 1, earliest });
});

test('the arrival of a datagram says nothing about those before it', async () => {
  expect(await checkMessages(500, '')).toMatchObject({ checked: 1, early: 0 });
});

test.each([
  ['tcp', ['loss', 'reset']],
  ['packets', ['loss', 'partition', 'reset']],
])('names the faults that it cannot check for %s', (traffic, uncheckedFaults) => {
  const faultEvents = [
    faultEvent('reset', { reset: true }),
    faultEvent('loss', { loss: 0.1 }),
    faultEvent('partition', { cut: 'drop' }),
    faultEvent('spike', { delay: 9 }),
  ];
  expect(new TrialArrivalChecks(traffic).summarise({ faultEvents }, 0)).toMatchObject({ uncheckedFaults });
});

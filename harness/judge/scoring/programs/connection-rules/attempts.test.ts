import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import {
  attemptAt,
  closeSocketAt,
  findLiteralSymptom,
  giveUpAt,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  omitDuring,
  sendDuring,
} from '../../../../dev/testing/connection-trials.ts';
import { buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';

describe('no-storm', () => {
  /** The limit is 108 attempts in 2 s. */
  function retry(
    count: number,
    gap: number,
    overrides: Partial<LiteralConnectionTrial> = {},
  ): LiteralConnectionTrial {
    const events = Array.from({ length: count }, (_, i) => attemptAt(20_001 + i * gap, i + 1));
    return { end: 60_000, faults: [REFUSAL], events, ...overrides };
  }
  const REFUSAL = impairAt({ cut: 'refuse' }, 20_000, 30_000);
  const EARLY_TRAFFIC = [sendDuring(0, 2000), REFUSAL];
  const STORM_END = { kind: 'attempts', node: 'client', count: 900 } as const;

  test.each<[string, LiteralConnectionTrial, string]>([
    [
      '109 attempts in a window',
      retry(109, 10),
      'violated: the client made 109 attempts to connect within 1.08 s',
    ],
    ['108 attempts in a window', retry(108, 10), 'held'],
    ['a steady delay of 20 ms', retry(300, 20), 'held'],
    ['no attempt after the fault', retry(0, 10), 'not judged: no-retry'],
    ['no fault', retry(5, 10, { faults: [] }), 'not judged: no-retry'],
    [
      'a storm long after 2 messages',
      retry(111, 10, { faults: EARLY_TRAFFIC }),
      'violated: the client made 111 attempts to connect within 1.1 s',
    ],
    [
      'one more attempt for each of those messages',
      retry(110, 10, { faults: EARLY_TRAFFIC }),
      'not judged: application-traffic',
    ],
    [
      'a storm during traffic',
      retry(150, 10, { faults: [sendDuring(19_000, 22_000), REFUSAL] }),
      'not judged: application-traffic',
    ],
    ['few attempts during traffic', retry(5, 10, { faults: [sendDuring(19_000, 22_000), REFUSAL] }), 'held'],
    [
      'an omitted storm',
      retry(0, 0, { events: [omitDuring(21_000, 25_000, 217)] }),
      'violated: the client made 217 attempts to connect within 4 s',
    ],
    [
      'omitted attempts at the limit',
      retry(0, 0, { events: [attemptAt(20_001, 1), omitDuring(21_000, 25_000, 216)] }),
      'held',
    ],
    [
      'omitted attempts during traffic',
      retry(0, 0, {
        faults: [sendDuring(19_000, 22_000), REFUSAL],
        events: [omitDuring(21_000, 25_000, 900)],
      }),
      'not judged: application-traffic',
    ],
    [
      'the simulator ends a storm',
      retry(1, 0, { early: STORM_END }),
      'violated: the client made 900 attempts to connect within a few seconds',
    ],
    [
      'the simulator ends a storm after traffic',
      retry(1, 0, { early: STORM_END, faults: EARLY_TRAFFIC }),
      'not judged: application-traffic',
    ],
    [
      'a command behind Toxiproxy',
      retry(5, 10, { system: { mode: 'live', commands: ['client'] } }),
      'not judged: refused-attempts-unseen',
    ],
    [
      'a command on the kernel network',
      retry(5, 10, { system: { mode: 'kernel', commands: ['client'] } }),
      'held',
    ],
    [
      'the only attempt is not after the fault',
      retry(0, 0, { events: [attemptAt(20_000, 1)] }),
      'not judged: no-retry',
    ],
    [
      'the 109th attempt is just outside the window',
      retry(0, 0, { events: [...retry(108, 10).events, attemptAt(22_001, 109)] }),
      'held',
    ],
    [
      'the first attempt that traffic cannot explain is just outside the window',
      retry(0, 0, { faults: EARLY_TRAFFIC, events: [...retry(110, 10).events, attemptAt(22_001, 111)] }),
      'not judged: application-traffic',
    ],
    [
      'later traffic excuses no attempt',
      retry(109, 10, { faults: [REFUSAL, sendDuring(40_000, 42_000)] }),
      'violated: the client made 109 attempts to connect within 1.08 s',
    ],
    [
      'one more omitted attempt for each earlier message',
      retry(0, 0, { faults: EARLY_TRAFFIC, events: [omitDuring(21_000, 25_000, 218)] }),
      'not judged: application-traffic',
    ],
    [
      'more omitted attempts than earlier messages explain',
      retry(0, 0, { faults: [sendDuring(1000, 3000), REFUSAL], events: [omitDuring(21_000, 25_000, 219)] }),
      'violated: the client made 219 attempts to connect within 4 s',
    ],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('no-storm', trial)).toBe(expected);
  });

  test('a storm is dated at its first attempt', () => {
    expect(findLiteralSymptom('no-storm', retry(109, 10))).toMatchObject({
      defect: 'attempt-storm',
      node: 'client',
      peer: 'server',
      since: 20_001,
      at: 20_001,
    });
  });

  test('a storm that ends the trial is dated at the end', () => {
    expect(findLiteralSymptom('no-storm', retry(1, 0, { early: STORM_END }))).toMatchObject({
      defect: 'attempt-storm',
      node: 'client',
      peer: 'server',
      since: 60_000,
      at: 60_000,
    });
  });
});

describe('retry-jitter', () => {
  /** The clients lose the server at 1 s. It is back at 2 s, and each client connects at one of the times. */
  function comeBack(times: number[]): LiteralConnectionTrial {
    const clients = times.map((_, i) => `client${i + 1}`);
    const events = clients.flatMap((client, i) => [
      giveUpAt(1000, i, client),
      attemptAt(times[i], 10 + i, client),
    ]);
    return {
      end: 60_000,
      clients,
      events,
      faults: [buildTestFaultEvent({ kind: 'down', node: 'server' }, 1000, 2000)],
    };
  }

  function addEvents(trial: LiteralConnectionTrial, events: TrialEvent[]): LiteralConnectionTrial {
    return { ...trial, events: [...trial.events, ...events] };
  }
  const TOGETHER = comeBack([3000, 3000, 3000, 3000, 3000]);
  const IN_STEP = 'violated: all 5 clients came back within 1 ms of each other';

  function addBrowserRetries(at: number, clients = TOGETHER.clients): LiteralConnectionTrial {
    return addEvents(
      TOGETHER,
      clients.map((node) => ({ kind: 'browser-retried', node, at })),
    );
  }

  /** Each client's last attempt fails, and the next follows after its delay, at about 50 s. */
  function retryTogether(delays: number[], gap = 0): LiteralConnectionTrial {
    const times = delays.map((_, i) => 50_000 + (i === 0 ? gap : 0));
    const trial = comeBack(times);
    const failures = delays.map((delay, i) => closeSocketAt(times[i] - delay, 20 + i, `client${i + 1}`));
    return { ...trial, events: [...trial.events, ...failures] };
  }

  test.each<[string, LiteralConnectionTrial, string]>([
    [
      'five clients within 10 ms',
      comeBack([3010, 3000, 3001, 3002, 3003]),
      'violated: all 5 clients came back within 10 ms of each other',
    ],
    ['five clients within 11 ms', comeBack([3011, 3000, 3001, 3002, 3003]), 'held'],
    [
      'within 0.2% of a long wait',
      comeBack([51_000, 51_000, 51_000, 51_000, 51_100]),
      'violated: all 5 clients came back within 100 ms of each other',
    ],
    ['just beyond 0.2% of a long wait', comeBack([51_000, 51_000, 51_000, 51_000, 51_101]), 'held'],
    ['short delays with jitter that end together by chance', retryTogether([40, 45, 50, 55, 60]), 'held'],
    [
      'short delays without jitter',
      retryTogether([50, 50, 50, 51, 52]),
      'violated: all 5 clients came back within 1 ms of each other',
    ],
    [
      'live delays, which are too inexact to show jitter',
      { ...retryTogether([40, 45, 50, 55, 60]), system: { mode: 'live' } },
      'violated: all 5 clients came back within 1 ms of each other',
    ],
    [
      'within 0.2% of a long outage, but not of the last delay',
      retryTogether([1000, 1000, 1000, 1000, 1000], 50),
      'held',
    ],
    ['the browser made every attempt', addBrowserRetries(3000), 'not judged: browser-retries'],
    ['the browser made one attempt of five', addBrowserRetries(3000, ['client1']), IN_STEP],
    ['the browser retried only during the outage', addBrowserRetries(1001), IN_STEP],
    ['four clients', comeBack([3000, 3000, 3000, 3000]), 'not judged: few-clients'],
    [
      'one of five tried only during the outage',
      comeBack([1500, 3000, 3000, 3000, 3000]),
      'not judged: few-clients',
    ],
    ['no fault', { ...TOGETHER, faults: [] }, 'not judged: few-clients'],
    [
      'the clients gave up before the last fault',
      { ...TOGETHER, faults: [impairAt({ cut: 'drop' }, 1001, 2000)] },
      'not judged: few-clients',
    ],
    [
      'one client had also lost an earlier connection',
      addEvents(TOGETHER, [giveUpAt(500, 9, 'client1')]),
      IN_STEP,
    ],
    ['all try at the moment when the server is back', comeBack([2000, 2000, 2000, 2000, 2000]), IN_STEP],
    [
      'a later loss does not count for the delay',
      addEvents(TOGETHER, [closeSocketAt(9000, 10, 'client1')]),
      IN_STEP,
    ],
    [
      'one client gave up later, and so waited less',
      addEvents(TOGETHER, [giveUpAt(1500, 9, 'client2')]),
      'held',
    ],
    ['one client did not wait at all', addEvents(TOGETHER, [closeSocketAt(3000, 9, 'client2')]), 'held'],
  ])('%s', (_, trial, expected) => {
    expect(judgeLiteralTrial('retry-jitter', trial)).toBe(expected);
  });

  test('the symptom names the first client that came back', () => {
    expect(findLiteralSymptom('retry-jitter', comeBack([3005, 3000, 3000, 3002, 3003]))).toMatchObject({
      defect: 'attempts-in-step',
      node: 'client2',
      peer: 'server',
      since: 3000,
      at: 3000,
    });
  });
});

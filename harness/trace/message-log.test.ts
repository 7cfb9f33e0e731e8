import { expect, test } from 'vitest';
import { MessageLog } from './message-log.ts';

test.each([2, 10_001])(
  'logs the messages of %d nodes, without room for every pair of a large star',
  (size) => {
    const nodes = Array.from({ length: size }, (_, index) => `n${index}`);
    const last = size - 1;
    const before = process.memoryUsage().arrayBuffers;
    const log = new MessageLog(size);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(10e6);

    expect([log.sent(last, 0, 0, 10), log.sent(last, 0, 0, 20), log.sent(last, 0, 1, 30)]).toEqual([0, 1, 0]);
    log.arrived(last, 0, 1, 0, 31);
    log.arrived(last, 0, 0, 1, 32);
    log.arrived(last, 0, 0, 1, 33);
    log.arrived(0, last, 0, 0, 34);
    const links = log.messages(nodes).map(({ link, heard, lost }) => ({
      link,
      arrivals: [...heard.at],
      lost: [...lost.sentAt],
    }));
    expect(links).toEqual([{ link: { from: `n${last}`, to: 'n0' }, arrivals: [32, 31], lost: [10] }]);
  },
);

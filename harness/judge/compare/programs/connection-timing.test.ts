import { expect, test } from 'vitest';
import { rejectDifferentConnectionTiming } from './connection-timing.ts';

function buildSide(interval, params, value) {
  const metrics = { unreachable_time_p50: { value, n: 4 } };
  return { name: 'silent', interval, rows: [{ connection: {}, params, metrics }] };
}

test.each([
  [buildSide(2000, {}, 3000), /interval, .* from 1s to 2s\. .* 2\.00 s \(n = 4\), then 3\.00 s/],
  [buildSide(1000, { timeout: 5000 }, null), /timeout, .* from the file’s value to 5s$/],
  [buildSide(1000, {}, 6000), /either the scenario changed, .* then 6\.00 s/],
])('names what is known of the changed setting and its effect: %#', (side, message) => {
  expect(() => rejectDifferentConnectionTiming(buildSide(1000, {}, 2000), side, ['phases'])).toThrow(message);
});

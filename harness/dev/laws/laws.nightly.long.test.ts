import { drawNightlySample } from '../testing/nightly-sample.ts';
import { testLaws } from './laws.ts';

testLaws((drawsInGate, title) => {
  const count = Number(process.env['LAW_DRAWS'] ?? 15 * drawsInGate);
  return drawNightlySample(title, [...Array(count).keys()]);
});

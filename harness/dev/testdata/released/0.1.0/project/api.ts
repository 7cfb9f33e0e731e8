import { compare, run, tune, FlatlineError, defineDetector, contractOf } from 'flatline';
import mine from './zod-detector.ts';
import storm from './storm.ts';
const strict = mine.with({ factor: 3 });
const before = await run({ scenario: 'crash', detectors: [strict, 'chen:alpha=200ms'], simulate: '2m', seed: 42, thresholds: { false_positive_rate: '< 100/h' } });
const after = await run({ scenario: 'crash', detectors: ['chen:alpha=180ms'], simulate: '2m', seed: 42 });
const two = await run({ scenario: ['crash', storm], detectors: ['phi:threshold=3'], simulate: '1m', seed: 1 });
const c = before.candidate(strict);
const t = await tune({ trace: 'stored/wan.fltrace', detectors: ['fixed', 'phi'], points: 10, targets: ['detection_time p(99) < 10s'] });
const curve = await tune({ trace: 'stored/wan.fltrace', detectors: ['fixed'], points: 10 });
let code = '';
try { await run({ scenario: 'crahs' }); } catch (error) { code = error instanceof FlatlineError ? error.code : String(error); }
console.log(JSON.stringify({
  p50: c.detectionTime.p50, p90: c.detectionTime.estimate('p90').value, fp: c.falsePositives, rate: c.estimate('false_positive_rate').value,
  passed: before.passed, checks: before.checks.length, failures: before.failures.length,
  storm: two.scenario('crash').candidate('phi:threshold=3').detectionTime.p50 > 0,
  worse: typeof (await compare(before, after, { pairs: [['chen alpha=200ms', 'chen alpha=180ms']] })).verdicts.worse,
  rows: t.rows.length > 0, recommended: !!t.recommended, curves: Object.keys(curve).length > 2, code, keys: Object.keys(before.json).join(),
  contract: typeof contractOf, own: typeof defineDetector,
}));

import { testLaws } from './laws.ts';

testLaws((drawsInGate) => Number(process.env['LAW_DRAWS'] ?? 10 * drawsInGate));

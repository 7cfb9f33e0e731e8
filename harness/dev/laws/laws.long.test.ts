import { testLaws } from './laws.ts';

testLaws((drawsInGate) => drawsInGate);

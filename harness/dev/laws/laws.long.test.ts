import { testLaws } from './laws.ts';

testLaws((drawsInGate) => [...Array(drawsInGate).keys()]);

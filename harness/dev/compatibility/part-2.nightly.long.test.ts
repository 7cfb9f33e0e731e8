import { defineCompatibilityTest } from './replay.ts';

defineCompatibilityTest(import.meta.filename);

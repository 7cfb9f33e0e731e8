import { defineCompatibilityTest } from './parts.ts';

defineCompatibilityTest(import.meta.filename);

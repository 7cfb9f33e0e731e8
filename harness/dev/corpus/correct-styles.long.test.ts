/** A short run of a few correct connection systems. The nightly tier runs all, with the whole suite. */
import { defineShortStyleTests } from '../testing/short-style-runs.ts';

defineShortStyleTests('long');

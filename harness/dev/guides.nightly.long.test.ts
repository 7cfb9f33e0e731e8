/** Checks the output of the guides' slowest examples. */
import { defineGuideOutputTests } from './testing/guide-output.ts';

defineGuideOutputTests('nightly');

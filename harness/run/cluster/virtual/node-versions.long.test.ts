/** The oldest supported release of Node.js. The nightly tests have the newest. */
import { defineNodeVersionTest } from '../../../dev/testing/node-versions.ts';

defineNodeVersionTest('22.18.0');

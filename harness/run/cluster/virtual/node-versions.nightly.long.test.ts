/** The newest release of Node.js. */
import { defineNodeVersionTest } from '../../../dev/testing/node-versions.ts';

defineNodeVersionTest('26.15.1');

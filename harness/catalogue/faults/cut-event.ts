import { defineFault } from './define.ts';

/** The streams end at once, however long the fault lasts. */
const ENDING_LENGTH_MS = 1;

export default defineFault({
  name: 'cut-event',
  description:
    'sends half of an event on each event stream of the server, and ends the response in order, as a proxy does that has lost its backend',
  target: 'node',
  params: {},
  effects: (_, { node, for: length }) => [
    { from: 0, until: Math.min(length, ENDING_LENGTH_MS), effect: { kind: 'cut-event', node } },
  ],
});

import { defineDetector, positiveDuration } from 'flatline';

/** Deliberately broken: this detector reads the wall clock, so replaying a trace gives different results. */
export default defineDetector({
  name: 'clock',
  title: 'reads the clock',
  cite: 'none',
  rule: 'suspect `timeout` after the wall clock read when the heartbeat was handled',
  params: { timeout: positiveDuration.prefault('2s').describe('Longer: slower.') },
  grid: () => ({}),
  create: ({ timeout }) => {
    let offset: number | undefined;
    return {
      heartbeat(at) {
        offset ??= Date.now() - at;
        return Date.now() - offset + timeout;
      },
    };
  },
});

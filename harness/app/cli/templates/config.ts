import { defineConfig } from 'flatline';

// What you run in production. A plain timeout is 'fixed:timeout=5s'.
const production = { detectors: ['./my-detector.ts'], interval: '1s' };

// flatline exits 1 if a check fails.
export default defineConfig({
  projects: [
    // Fails only what no correct detector does.
    { ...production, name: 'ci', cluster: 'simulated', suite: 'ci' },
    {
      // Your goals on your network, at 95% confidence. `auto` simulates for as long as that takes.
      ...production,
      name: 'simulated',
      cluster: 'simulated',
      scenarios: ['./scenarios/*.{yaml,yml}'],
      observe: 'auto',
      thresholds: {
        detection_time: 'p(99) < 6s',
        false_positive_rate: '< 1/day',
      },
    },
    // Real processes, through Toxiproxy.
    { ...production, name: 'live', cluster: 'live', suite: 'ci' },
  ],
});

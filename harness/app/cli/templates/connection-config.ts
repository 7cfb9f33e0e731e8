import { defineConfig } from 'flatline';

const system = './heartbeat.mjs';
// To fail only on new failures, add the entries that those which you cannot fix yet print.
const knownFailures: string[] = [];

// flatline exits 1 if a scenario fails, and 2 if it is inconclusive.
export default defineConfig({
  projects: [
    // The whole suite in virtual time, which does not wait for your timers.
    { name: 'heartbeat', system, suite: 'connection', cluster: 'simulated', knownFailures },
    // Your own scenarios, and the shrunk files that you keep as regression tests.
    { name: 'own', system, scenarios: ['./scenarios/*.{yaml,yml}'], cluster: 'simulated', knownFailures },
    // A search with random faults.
    { name: 'search', system, scenarios: ['chaos'], cluster: 'simulated', trials: 50, knownFailures },
    // Real processes through Toxiproxy, for about eight times `interval` plus `timeout`.
    { name: 'live', system, scenarios: ['idle', 'silent', 'server-restart'], knownFailures },
  ],
});

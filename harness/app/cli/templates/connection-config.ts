import { defineConfig } from 'flatline';

const system = './heartbeat.mjs';
// To fail only on new failures, list the scenarios and rules that you cannot fix yet, such as 'slow-upload'.
const knownFailures: string[] = [];

// flatline exits 1 if a scenario fails.
export default defineConfig({
  projects: [
    // The whole suite in virtual time, which does not wait for your timers.
    { name: 'heartbeat', system, suite: 'connection', cluster: 'simulated', knownFailures },
    // A search with random faults.
    { name: 'search', system, scenarios: ['chaos'], cluster: 'simulated', trials: 50, knownFailures },
    // Real processes through Toxiproxy, for about eight times `interval` plus `timeout`.
    { name: 'live', system, scenarios: ['idle', 'silent', 'server-restart'], knownFailures },
  ],
});

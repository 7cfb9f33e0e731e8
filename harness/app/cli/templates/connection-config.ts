import { defineConfig } from 'flatline';

// flatline exits 1 if a scenario fails.
export default defineConfig({
  projects: [
    {
      name: 'heartbeat',
      system: './heartbeat.mjs',
      suite: 'connection',
      // To fail only on new failures, list the scenarios that you cannot fix yet, such as 'slow-upload'.
      knownFailures: [],
    },
  ],
});

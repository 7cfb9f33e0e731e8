import { defineConfig } from 'flatline';

// If a threshold fails, flatline exits 1. Limits on times, rates and shares are judged with 95 % confidence.
export default defineConfig({
  projects: [
    {
      // virtual time: an hour takes seconds, with the same results on every machine
      name: 'simulated',
      cluster: 'simulated',
      scenarios: ['./scenarios/*.yaml'],
      observe: '1h',
      thresholds: {
        missed: '<= 0',
        undetected: '<= 0',
        crashes_unobserved: '<= 0',
        detection_time: 'p(90) < 800ms',
        false_positive_rate: '< 60/h',
        query_accuracy: '> 99%',
        messages_sent: '< 100/s',
        bytes_sent: '< 10kB/s',
      },
    },
    {
      // real processes in real time: one short trial, with limits that leave room for a busy machine
      name: 'live',
      cluster: 'live',
      scenarios: ['./scenarios/first.yaml'],
      thresholds: {
        missed: '<= 0',
        detection_time: 'p(50) < 1s',
        false_positive_rate: '< 0.5/s',
        query_accuracy: '> 85%',
        // these apply only to a --system with a client that writes
        writes_lost: '<= 0',
        write_outage: 'p(50) < 1.5s',
      },
    },
  ],
});

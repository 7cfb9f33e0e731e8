import { expect, test } from 'vitest';
import { rateFailureWording } from './wording.ts';

test.each([
  ['Heartbeat session expired - marking coordinator dead', 'verdict'],
  ['org.example.SessionExpiredException', 'verdict'],
  ['Marking 10.0.0.2:7000 as UNREACHABLE', 'verdict'],
  ['Heartbeat failed: local member_id was not recognized', 'peer failure'],
  ["I haven't received a heartbeat from b", 'verdict'],
  ['Suspect web-2 has failed, no acks received', 'peer failure'],
  ['Consumer shop-1 went silent', 'verdict'],
  ['heartbeat overdue for shop-1', 'verdict'],
  ['session timeout 45000 ms elapsed', 'verdict'],
  ['session timeout=45000 elapsed=3', undefined],
  ['Starting in silent mode, 3 ms elapsed', undefined],
  ['Sending heartbeat to b', undefined],
  ['[3] dead letters encountered', undefined],
  ['reason=NodeNotReady', 'peer failure'],
  ['Error sending heartbeat: UNKNOWN_MEMBER_ID', 'peer failure'],
  ['+odown master shop 10.0.0.1 6379', 'peer failure'],
  ['Failed to open /var/lib/data', 'failure'],
  ['session.timeout.ms = 45000', undefined],
  ['{"heartbeat-timeout":"5s","failedNodes":0}', undefined],
  ['Shutting down node 3', undefined],
  ['Download for the leader finished', undefined],
  ['\tat org.example.Heartbeat.failed(Heartbeat.java:7)', undefined],
])('%s', (line, expected) => {
  expect(rateFailureWording(line)?.level).toBe(expected);
});

test.each(['failed ', 'marking a ', 'timeout', 'fail'])('a line of a megabyte of "%s" is rated', (part) => {
  const line = `${part.repeat(2 ** 20 / part.length)} x lost peer`;
  expect(rateFailureWording(line)?.level).toMatch(/peer failure|verdict/);
});

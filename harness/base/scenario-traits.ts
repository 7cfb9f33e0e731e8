/** The values of the scenario keys `needs` and `adapt`, with the text that the reference shows. */

export const SCENARIO_NEEDS = {
  watcher: 'A connection system whose `watchers` is not empty.',
  timeout: 'A connection system with a known timeout.',
  'own-client': 'A connection system whose file exports a `client`.',
  'event-stream': 'A connection system that was seen to connect by an event stream.',
  'short-delays': 'Settings with which no latency exceeds 7 minutes, at which TCP gives up.',
  detector: 'Detectors that you name. A `promise` is then the timeout that flatline measures for each.',
  observer: 'With `detector`: one that runs as an observer. Only those are judged.',
  peers: 'A cluster of two nodes or more. A single node is an error.',
  leader: 'A cluster that elects a leader.',
  coordinator:
    'A cluster with a store, or without elections. Only the nodes that monitor a paused `observer` must suspect it.',
  simulation: 'A simulated run, even if you name the scenario.',
} as const;

export const SCENARIO_ADAPTATIONS = {
  'recovery-limit':
    'A connection system’s recovery limit replaces each deadline for trust, if it is declared or the run is simulated.',
  'optional-silence':
    'Without a watcher or a known timeout, a refusal or a FIN replaces each silence, and a page keeps its address. Without the timeout, delays are at most 250 ms.',
  'untimed-silence': 'Without a known timeout, a phase that expects a suspicion lasts five minutes.',
  'offline-ping': 'A page that pings in answer to the event `offline` meets the deadline for a suspicion.',
  'server-timeout': 'The last phase outlasts `serverTimeout` if the client sends no heartbeats.',
  'optional-traffic': 'An end that cannot send runs without its traffic.',
  'optional-replies': 'The same, but only if the built-in server has a `message` and no `serverTimeout`.',
  'counted-calls':
    'In virtual time, the rule `steady-calls` compares the first scored phase with the later ones.',
  'quick-return':
    'A built-in client replaces a forgotten connection at once, and must be let in within 3 s. That needs no watcher and no timeout.',
  'retry-limit': 'A simulated last phase without expectations ends after 500 attempts to connect.',
  'each-follower': 'A phase that strikes `follower` is repeated for each one.',
  settling: 'A cluster gets an unscored last phase, in which its suspicions must end.',
  'one-day': 'A detector’s last phase ends when the trial has lasted a day, which is the limit.',
  'undamped-calm':
    'The last phase lasts at most a million intervals, and only 20 if no detector is seen to damp flaps.',
  situation:
    'It gives no warnings, no table adds it to other scenarios, and `compare` judges it phase by phase.',
  'three-trials': 'Simulated programs get at least three trials by default, which may be identical.',
} as const;

export type ScenarioNeed = keyof typeof SCENARIO_NEEDS;
export type ScenarioAdaptation = keyof typeof SCENARIO_ADAPTATIONS;

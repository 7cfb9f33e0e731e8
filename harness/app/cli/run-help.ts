/** The help of `flatline run`, apart from the descriptions of its flags. */

/** What `-h` prints. Its groups are those of `--help`. */
export const RUN_SHORT_HELP = `Usage: flatline run [options] [scenario...]

  Your code    flatline run --suite connection --system ./app.mjs --simulate
  Detectors    flatline run --fault loss:2% -d fixed:5s phi:8 --simulate
  A cluster    flatline run crash --system etcd
  Config file  flatline run

What to test:
  --system <spec...>        your own file, or a system such as etcd
  -d, --detector <spec...>  phi, "fixed:1s|2s" or ./mine.ts
  -p, --pattern <spec...>   a protocol, such as swim

Instead of a scenario:
  --fault <spec...>         loss:2% latency:40ms pause:for=2s,every=5m

Which scenarios:
  --suite <name>            connection, cluster, standard and others
  --project <names>         projects of the config file
  -g, --grep <pattern>      only matching titles
  --grep-invert <pattern>   all except matching titles
  --last-failed             only those that failed last time

How to run:
  --simulate [time]         in virtual time instead of live
  --trials <number>         trials per scenario
  --seed <number>           random seed
  --bail                    stop at the first new failure

Results:
  --budget <rate>           false positives to allow the winner, such as 10/h
  --known-failures <names>  failures that only warn
  --open, --json, --verbose

All options: flatline run --help
`;

export const RUN_EXAMPLES = `
Examples:
  Compare two detectors on your network, without a scenario file:
    flatline run --nodes 5 --fault loss:2% -d fixed:5s phi:8 --simulate
  Tune five detectors to one false-positive budget, and rank them:
    flatline run mixed-links --fit --budget 10/h --simulate 1h
  Compare your own detector with phi in a live run:
    flatline run crash -d ./my-detector.ts phi
  Start a real Redis Sentinel cluster with your settings:
    flatline run crash --system redis-sentinel --settings sentinel.conf
  Test the heartbeat of your own server and client (see init --connection):
    flatline run --suite connection --system ./heartbeat.mjs
  Test the same code in virtual time, without waiting for its timers:
    flatline run --suite connection --system ./heartbeat.mjs --simulate
  Run every project in flatline.config.ts:
    flatline run

Common options: flatline run -h`;

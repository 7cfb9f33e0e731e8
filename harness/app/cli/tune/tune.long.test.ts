import { existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { generateSmallLossyTrace, writeTestTrace } from '../../../dev/testing/traces.ts';
import { writeSimulatedWatchFolder } from '../../../dev/testing/watched.ts';
import type { SystemRecommendationResult, TuneResult } from '../../../judge/tuning/result.ts';

function traceIn(folder: string, interval = 100): string {
  const path = join(folder, 'small.fltrace');
  writeTestTrace(path, generateSmallLossyTrace(3000, 7, { interval }));
  return path;
}

describe('flatline tune without --target', () => {
  test('shows today’s setting first, writes all files, and reuses results the next time', async () => {
    const cwd = createTestFolder();
    traceIn(cwd);
    const args = ['tune', 'small.fltrace', '-d', 'fixed', 'chen', '--from', 'fixed:timeout=1s'];
    const first = await flatline(args, { cwd });
    expect(first.exitCode, first.stderr).toBe(0);
    expect(first.stdout).toMatch(/^small allows detection in /);
    expect(first.stdout).toMatch(/^> fixed:timeout=1s \(current\) /m);
    expect(first.stdout).toMatch(/tune small.fltrace -d (fixed|chen) --from fixed:timeout=1s --target/);
    for (const file of ['tune.html', 'tune.csv', 'tune.json', 'tune.svg']) {
      expect(existsSync(join(cwd, '.flatline', 'tune', file)), file).toBe(true);
    }
    const again = await flatline(args, { cwd });
    expect(again.stdout).toBe(first.stdout);
    expect(again.stderr).toMatch(/6 of 6 curves and replays, 6 from the cache/);
  });

  test('prints the same JSON as it writes', async () => {
    const cwd = createTestFolder();
    traceIn(cwd);
    const { stdout, stderr } = await flatline(
      ['tune', 'small.fltrace', '-d', 'fixed', '--json', '--quiet', '--no-cache'],
      { cwd },
    );
    expect(stderr).toBe('');
    const file = readFileSync(join(cwd, '.flatline', 'tune', 'tune.json'), 'utf8');
    expect(JSON.parse(stdout)).toEqual(JSON.parse(file));
    expect(existsSync(join(cwd, '.flatline', 'cache'))).toBe(false);
  });

  test.each([
    [['nowhere.fltrace'], /unknown trace "nowhere.fltrace"/],
    [['cut.fltrace'], /the trace is truncated; .* readable[\s\S]*fix: .*add \.part to its name/],
    [['log.csv'], /not a flatline trace[\s\S]*flatline trace import/],
    [['small.fltrace', '-d', 'phi:treshold=3'], /unknown key "treshold"; did you mean "threshold"\?/],
    [['small.fltrace', '--from', 'system:aka'], /unknown system "aka"; did you mean "akka"\?/],
    [['small.fltrace', '--warmup', '9999'], /\[not-enough-data\]/],
    [['small.fltrace', '--points', '1'], /at least 2/],
  ])('rejects %j', async (args, says) => {
    const cwd = createTestFolder();
    const path = traceIn(cwd);
    const cut = join(cwd, 'cut.fltrace');
    writeFileSync(cut, readFileSync(path));
    truncateSync(cut, readFileSync(path).length - 40);
    writeFileSync(join(cwd, 'log.csv'), 'seq,sent_ms,arrived_ms\n1,100,120\n');
    const { exitCode, stderr } = await flatline(['tune', ...args], { cwd });
    expect(stderr).toMatch(says);
    expect(stderr).not.toMatch(/^ {4}at /m);
    expect(exitCode).toBe(64);
    expect(existsSync(join(cwd, '.flatline'))).toBe(false);
  });
});

describe('flatline tune --system', () => {
  /**
   * Generates akka.fltrace: a trace of a good network, with a sender that pauses for two seconds every two
   * hours.
   */
  async function recordingIn(cwd: string, length: string): Promise<void> {
    const network = ['--delay', 'lognormal:median=20ms,sigma=0.5', '--stall', 'every=2h,for=2s', '--fifo'];
    const model = ['--interval', '1s', '--for', length, ...network, '-o', 'akka.fltrace'];
    expect((await flatline(['trace', 'generate', ...model], { cwd })).exitCode).toBe(0);
  }
  const conf = `akka.cluster.failure-detector {
  threshold = 8 # as always
  acceptable-heartbeat-pause = 3 s // since May
}
`;
  const targets = ['--target', 'detection_time p(99) < 5s', 'false_positive_rate < 1/h'];

  test('changes one value, and in the settings file only with --write', async () => {
    const cwd = createTestFolder();
    await recordingIn(cwd, '3d');
    writeTestFiles(cwd, { 'application.conf': conf });
    const args = ['tune', 'akka.fltrace', '--system', 'akka', '--settings', 'application.conf', ...targets];
    const { exitCode, stdout, stderr } = await flatline(args, { cwd });
    expect(exitCode, stderr).toBe(1);
    expect(stdout).toMatch(/^Change acceptable-heartbeat-pause from 3s to 2s\.$/m);
    expect(stdout).toMatch(/^> 3s \(current\) +4\.5\d s +5\.4\d s +0 +no$/m);
    // The diff omits the comment after the setting, because a comment could contain a password.
    expect(stdout).toMatch(/^ +\+ +acceptable-heartbeat-pause = 2 s$/m);
    expect(stdout).toMatch(
      /From application\.conf:\sthreshold 8\s\(line 2\), acceptable-heartbeat-pause 3s \(line 3\)/,
    );
    expect(readFileSync(join(cwd, 'application.conf'), 'utf8')).toBe(conf);
    const again = await flatline([...args, '--write', '--json'], { cwd });
    expect(JSON.parse(again.stdout)).toMatchObject({
      decision: 'change',
      changes: { 'acceptable-heartbeat-pause': 2000 },
      settingsFile: { written: true, set: ['acceptable-heartbeat-pause', 'threshold'] },
    });
    expect(readFileSync(join(cwd, 'application.conf'), 'utf8')).toBe(conf.replace('3 s', '2 s'));
  });

  test('--write adds a setting that is missing', async () => {
    const cwd = createTestFolder();
    await recordingIn(cwd, '3d');
    const short = 'akka.cluster.failure-detector { threshold = 8 }\n';
    writeTestFiles(cwd, { 'application.conf': short });
    const args = ['--system', 'akka', '--settings', 'application.conf', ...targets, '--write'];
    const { exitCode, stdout, stderr } = await flatline(['tune', 'akka.fltrace', ...args], { cwd });
    expect(exitCode, stderr).toBe(1);
    expect(stdout).toMatch(/^ +\+ +acceptable-heartbeat-pause = 2s$/m);
    expect(readFileSync(join(cwd, 'application.conf'), 'utf8')).toBe(
      'akka.cluster.failure-detector { acceptable-heartbeat-pause = 2s, threshold = 8 }\n',
    );
  });

  test('reads the folder of a watch, and knows when a silence was, although the watch had stopped', async () => {
    const cwd = createTestFolder();
    const HOUR = 3_600_000;
    const startedAt = Date.UTC(2026, 11, 7);
    const watched = { peers: ['db1', 'db2'], length: 14 * HOUR, every: 6 * HOUR };
    writeSimulatedWatchFolder(join(cwd, 'watch'), { ...watched, startedAt });
    const silence = { peer: 'db2', at: 6 * HOUR - 4000, length: 10_000 };
    writeSimulatedWatchFolder(join(cwd, 'watch'), {
      ...watched,
      startedAt: startedAt + 24 * HOUR,
      outages: [silence],
    });
    const { exitCode, stdout, stderr } = await flatline(['tune', 'watch', '--system', 'akka', '--json'], {
      cwd,
    });
    expect(exitCode, stderr).toBe(0);
    const { decision, length, heard, about, silences } = JSON.parse(stdout) as SystemRecommendationResult;
    expect({ decision, heard }).toEqual({ decision: 'keep', heard: 201_590 });
    expect(length / HOUR).toBeCloseTo(28, 2);
    expect(silences.length).toBe(1);
    expect((about.startedAt! + silences[0]!.at - startedAt) / HOUR).toBeCloseTo(30, 2);
  });

  test('lets a watch go on that has recorded too little', async () => {
    const cwd = createTestFolder();
    writeSimulatedWatchFolder(join(cwd, 'watch'), {
      peers: ['db1'],
      length: 600_000,
      startedAt: Date.UTC(2026, 11, 7),
    });
    const { exitCode, stdout } = await flatline(['tune', 'watch', '--system', 'akka'], { cwd });
    expect(exitCode).toBe(2);
    expect(stdout).toMatch(/Let flatline watch run until it has recorded 1 day/);
    expect(stdout).not.toContain('trace record');
  });

  test('gives no advice from an hour of heartbeats, but says what to record', async () => {
    const cwd = createTestFolder();
    await recordingIn(cwd, '1h');
    const { exitCode, stdout } = await flatline(['tune', 'akka.fltrace', '--system', 'akka'], { cwd });
    expect(exitCode).toBe(2);
    expect(stdout).toMatch(/trace record --host 0\.0\.0\.0 --interval 1s --for 1d/);
    expect(stdout).not.toMatch(/^Change|^ +\+/m);
  });

  test.each([
    [['--system', 'aka'], 'unknown-name', /did you mean "akka"/],
    [['--system', 'akka', '--settings', 'no.conf'], 'file-not-found', /no\.conf/],
    [['--system', 'akka:pause=3s'], 'unknown-name', /acceptable-heartbeat-pause/],
    [['--system', 'etcd'], 'not-enough-data', /--interval 100ms/],
    [['--settings', 'application.conf'], 'file-not-found', /application\.conf/],
    [['--system', 'akka', '--write'], 'missing-value', /--settings/],
  ])('rejects %j', async (args, code, says) => {
    const cwd = createTestFolder();
    await recordingIn(cwd, '10m');
    const { exitCode, stderr } = await flatline(['tune', 'akka.fltrace', ...args], { cwd });
    expect(stderr).toContain(`[${code}]`);
    expect(stderr).toMatch(says);
    expect(exitCode).toBe(64);
  });
});

describe('flatline tune --target', () => {
  test('recommends a change of one value', async () => {
    const cwd = createTestFolder();
    traceIn(cwd, 30_000);
    const { exitCode, stdout, stderr } = await flatline(
      [
        'tune',
        'small.fltrace',
        '--target',
        'detection_time p(99) < 10m',
        'false_positive_rate < 1/h',
        '--from',
        'fixed:timeout=45s',
        '-d',
        'fixed',
      ],
      { cwd },
    );
    expect(exitCode, stderr).toBe(1);
    expect(stdout).toMatch(/^> \S+ \(current\)/m);
    expect(stdout).toMatch(/^Change timeout 45s → \S+\.$/m);
    expect(existsSync(join(cwd, '.flatline', 'tune', 'tune.html'))).toBe(true);
  });

  // The trace is long enough to bound the median, but not the p99.
  test.each([
    ['p(50)', 0, /^Keep system:celery/m],
    ['p(99)', 2, /^Too little data .* needs\s3 days/m],
  ])('keeps a setting only if the trace proves its %s', async (quantile, expectedExitCode, headline) => {
    const cwd = createTestFolder();
    traceIn(cwd, 30_000);
    const { exitCode, stdout } = await flatline(
      [
        'tune',
        'small.fltrace',
        '--target',
        `detection_time ${quantile} < 10m`,
        'false_positive_rate < 1/h',
        '--from',
        'system:celery',
        '-d',
        'fixed',
      ],
      { cwd },
    );
    expect(exitCode).toBe(expectedExitCode);
    expect(stdout).toMatch(headline);
  });

  describe('--from system:akka', () => {
    const target = ['--target', 'detection_time p(99) < 3s'];
    const recorded = async (interval: string): Promise<string> => {
      const cwd = createTestFolder();
      const network = ['--interval', interval, '--for', '25h', '--delay', '20ms', '-o', 'a.fltrace'];
      await flatline(['trace', 'generate', ...network], { cwd });
      return cwd;
    };

    test('is judged as --system akka', async () => {
      const cwd = await recorded('1s');
      for (const inUse of [
        ['--system', 'akka'],
        ['--from', 'system:akka', '-d', 'fixed'],
      ]) {
        const { exitCode, stdout } = await flatline(['tune', 'a.fltrace', ...target, ...inUse], { cwd });
        // A different detector would meet the target, but Akka cannot switch to another detector.
        expect(exitCode).toBe(3);
        expect(stdout).toMatch(/^No configuration of Akka Cluster /m);
      }
    });

    test.each([
      ['scaled to a recording with too few heartbeats for Akka', '30s', 'akka:scale=30', 1],
      ['with parameters of its model', '1s', 'akka:pause=3s', 1],
      ['with several values', '1s', 'akka:threshold=8|10', 2],
    ])('also works %s', async (_, interval, system, count) => {
      const cwd = await recorded(interval);
      const inUse = ['--from', `system:${system}`, '-d', 'fixed', '--json'];
      const { stdout } = await flatline(['tune', 'a.fltrace', ...target, ...inUse], { cwd });
      const { rows } = JSON.parse(stdout) as TuneResult;
      expect(rows.filter(({ today }) => today)).toHaveLength(count);
    });

    test('refuses a recording with too few heartbeats for Akka', async () => {
      const cwd = await recorded('30s');
      const { stderr } = await flatline(['tune', 'a.fltrace', ...target, '--from', 'system:akka'], { cwd });
      expect(stderr).toMatch(/record with --interval 1s, or .* system:akka:scale=30/);
    });
  });

  test('chooses on one recording, and measures on another', async () => {
    const cwd = createTestFolder();
    traceIn(cwd, 30_000);
    writeTestTrace(
      join(cwd, 'june.fltrace'),
      generateSmallLossyTrace(3500, 8, { interval: 30_000, name: 'june' }),
    );
    const { exitCode, stdout, stderr } = await flatline(
      [
        'tune',
        'small.fltrace',
        '--test',
        'june.fltrace',
        '-d',
        'fixed',
        '--target',
        'detection_time p(99) < 10m',
      ],
      { cwd },
    );
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toMatch(/^Use fixed:timeout=\S+\.$/m);
    expect(stdout).toMatch(/^Based on june: 29 h of 1 sender, a heartbeat every 30s/m);
  });

  test('exits with 3 if every setting breaks a target, and replaces earlier reports', async () => {
    const cwd = createTestFolder();
    traceIn(cwd);
    writeTestFiles(cwd, { '.flatline/tune/tune.csv': '' });
    const { exitCode, stdout } = await flatline(
      [
        'tune',
        'small.fltrace',
        '-d',
        'fixed',
        '--target',
        'detection_time p(99) < 1ms',
        'false_positive_rate < 1/h',
      ],
      { cwd },
    );
    expect(stdout).toMatch(/^No configuration that was tried meets/m);
    expect(exitCode).toBe(3);
    expect(readdirSync(join(cwd, '.flatline', 'tune')).sort()).toEqual([
      'tune.html',
      'tune.json',
      'tune.svg',
    ]);
  });

  test.each([
    [[], /nothing to tune/],
    [['--target', 'false_positive_rate < 1/h'], /nothing to tune/],
    [
      ['small.fltrace', 'small.fltrace', '--target', 'false_positive_rate < 1/h'],
      /single trace, but found 2/,
    ],
    [['small.fltrace', '--test', 'other.fltrace'], /--test needs --target/],
    [['small.fltrace', '--test', 'other.fltrace', '--system', 'akka'], /--test has no effect with --system/],
    [['small.fltrace', '--loss', '1%'], /--loss has no effect with a trace/],
    [['small.fltrace', '--analytic'], /a trace has no effect with --analytic/],
    [
      ['small.fltrace', '--target', 'detecton_time p(99) < 1s'],
      /unknown metric "detecton_time"; did you mean/,
    ],
    [['small.fltrace', '--target', 'detection_time p(99) < 1'], /1 has no unit[\s\S]*write a duration/],
    [['--analytic', '--detection', '30s'], /--analytic needs --recurrence/],
  ])('rejects %j', async (args, says) => {
    const cwd = createTestFolder();
    traceIn(cwd);
    const { exitCode, stderr } = await flatline(['tune', ...args], { cwd });
    expect(stderr).toMatch(says);
    expect(exitCode).toBe(64);
  });

  test('from requirements alone it needs no trace', async () => {
    const { exitCode, stdout } = await flatline([
      'tune',
      '--analytic',
      '--detection',
      '30s',
      '--recurrence',
      '30d',
      '--duration',
      '60s',
      '--loss',
      '1%',
      '--law',
      'exponential:mean=20ms',
    ]);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/Send a heartbeat every 9\.976s/);
  });
});

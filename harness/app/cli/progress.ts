/**
 * Shows the progress of a run on standard error: as a self-updating list on a terminal, and as plain lines
 * elsewhere.
 */

import { styleText } from 'node:util';
import { Listr, ListrLogger, type ListrTask, ProcessOutput } from 'listr2';
import { describeFindings } from '../../../reports/findings.ts';
import { formatVerdictLines, getVerdictTone } from '../../../reports/verdict-lines.ts';
import {
  type EarlyStop,
  getReportedOrigin,
  type HeartbeatOrigin,
  type Ms,
  type PlannedScenario,
  selectClusterForPattern,
  type TrialPlan,
} from '../../base/model.ts';
import {
  describeTrialForProgress,
  type EndedScenario,
  type Progress,
  type SearchProgress,
  silentProgress,
  type TrialProgressInfo,
} from '../../base/progress.ts';
import { sum } from '../../base/stats/arrays.ts';
import { KERNEL_NETWORK_ENGINE } from '../../base/subject.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { formatDuration, formatDurationCoarse, formatDurationSpaced } from '../../base/util/format-time.ts';
import { pluralize, wrapText } from '../../base/util/text.ts';
import { isSimulatedShortForm } from '../../judge/scoring/summary.ts';
import type { TracedScenarioRun } from '../../trace/trace.ts';
import { createProgressEmitter } from '../api/progress.ts';
import type { SelectedRunPlan } from '../config/select.ts';
import { describeActiveFault, summarizeTrialFaults } from './fault-now.ts';
import type { Terminal } from './terminal.ts';

export interface ProgressDisplay extends Progress {
  /** Stops updating the display, so that later output appears below it. */
  close(): Promise<void>;
}

/** The display for `--quiet`, which shows nothing. Failed trials still appear in the result. */
export const quietProgressDisplay: ProgressDisplay = { ...silentProgress, close: async () => undefined };

/**
 * Creates the progress display of a run. A run replays traces first, then simulates, then runs live trials,
 * and each stage has its own display.
 */
export function createProgressDisplay(
  { scenarios, traces }: SelectedRunPlan,
  terminal: Terminal,
): ProgressDisplay {
  const scenariosOn = (origin: HeartbeatOrigin): PlannedScenario[] =>
    scenarios.filter((planned) => getReportedOrigin(planned) === origin && !isSimulatedShortForm(planned));
  const interactive = terminal.stderr.isTTY === true && !terminal.env['CI'];
  const displays: Record<HeartbeatOrigin, ProgressDisplay> = {
    simulated: createSimulationProgress(scenariosOn('simulated'), terminal, interactive),
    live: interactive
      ? createLiveTaskList(scenariosOn('live'), terminal)
      : createLiveLog(scenariosOn('live'), terminal),
    real: interactive
      ? createLiveTaskList(scenariosOn('real'), terminal)
      : createLiveLog(scenariosOn('real'), terminal),
    recorded: createReplayLog(terminal),
  };
  const first = (['simulated', 'live', 'real'] as const).find((cluster) => scenariosOn(cluster).length > 0);
  let current = displays[traces.length > 0 ? 'recorded' : (first ?? 'live')];
  const hasOneProject = new Set(scenarios.map(({ project }) => project)).size === 1;
  return {
    log: (line) => current.log(line),
    working: terminal.working,
    recording: (folder, engine, cluster) => {
      if (current !== displays[cluster]) void current.close();
      current = displays[cluster];
      current.recording(folder, engine, cluster);
    },
    begun: (trial) => current.begun(trial),
    ended: (trial, how, why) => current.ended(trial, how, why),
    cutShort: (scenario, stop, reproduceCommand) => current.cutShort?.(scenario, stop, reproduceCommand),
    advancing: (reached) => current.advancing?.(reached),
    triedVariant: () => current.triedVariant?.(),
    searching: (state) => current.searching?.(state),
    found: (violation) => current.found?.(violation),
    judged: (ended) => current.judged?.(hasOneProject ? omitProject(ended) : ended),
    answered: (result) => {
      void current.close();
      const [answer] = describeFindings(result);
      const paragraphs = [answer?.text ?? '', describeLiveRepeats(scenariosOn('live'))];
      for (const text of paragraphs) current.log(['', ...wrapText(text, WIDTH)].join('\n'));
      current.log('');
    },
    judging: () => current.judging(),
    close: () => current.close(),
  };
}

const WIDTH = 80;

function omitProject<Ended extends EndedScenario>(ended: Ended): Ended {
  const { project, title } = ended.scenario;
  return { ...ended, scenario: { ...ended.scenario, title: title.replace(`${project} › `, '') } };
}

function hasFailed(ended: EndedScenario): boolean {
  const tone = getVerdictTone(ended);
  return tone === 'fail' || tone === 'invalid';
}

/**
 * Returns the message that is shown after the simulated results. It says that the remaining live trials only
 * repeat the same scenarios, so the user may stop the run.
 */
function describeLiveRepeats(repeated: readonly PlannedScenario[]): string {
  const length = sum(repeated.flatMap(({ trials, planOf }) => trials.map((trial) => planOf(trial).end)));
  return `Now repeating the scenarios live (up to ${formatDurationCoarse(length)}, plus up to 4 minutes to install Toxiproxy on first use). Ctrl-C stops here and keeps the results.`;
}

const MAX_ENGINE_LINE_CHARS = 80;

function formatEngine({ name, origin }: TracedScenarioRun['engine'], cluster: HeartbeatOrigin): string {
  const isNetwork = name.startsWith('toxiproxy ') || name === KERNEL_NETWORK_ENGINE;
  const label = cluster === 'real' && !isNetwork ? 'programs' : 'network';
  const line = `${label}: ${name} (${origin})`;
  // The origin of a Toxiproxy from the cache fills two lines. The report and `flatline doctor` still show it.
  return label === 'network' && line.length > MAX_ENGINE_LINE_CHARS ? `${label}: ${name}` : line;
}

/** Creates a display that logs one line when a live trial starts and one when it ends, for CI and pipes. */
function createLiveLog(scenarios: readonly PlannedScenario[], { log }: Terminal): ProgressDisplay {
  const faults = new Map(
    scenarios.flatMap((planned) =>
      planned.trials
        .map(planned.planOf)
        .map((plan) => [
          formatTrialTitle(describeTrialForProgress(planned, plan)),
          summarizeTrialFaults(plan),
        ]),
    ),
  );
  const skipped = new Set<string>();
  let started = false;
  return {
    log,
    recording: (folder, engine, cluster) => {
      if (started) return;
      started = true;
      log(formatEngine(engine, cluster));
      log(`recording to ${escapeToSingleLine(folder)}`);
      log('starting processes');
    },
    begun: (trial) => {
      const parts = [formatDuration(trial.length), faults.get(formatTrialTitle(trial))].filter(Boolean);
      log(`▸ ${formatTrialTitle(trial)}: ${parts.join(', ')}`);
    },
    ended: (trial, how, why) => {
      if (how === 'skipped') skipped.add(trial.scenario);
      log(formatTrialOutcome(trial, how, why));
    },
    judged: (ended) => {
      const isLogged =
        ended.kind === 'skipped' &&
        scenarios.some(({ id, title }) => id === ended.scenario.id && skipped.has(title));
      if (!isLogged) for (const line of formatVerdictLines(ended)) log(line);
    },
    cutShort: (scenario, stop, reproduceCommand) => log(formatEarlyStop(scenario, stop, reproduceCommand)),
    judging: () => log('scoring'),
    close: async () => undefined,
  };
}

/** Creates a self-updating list with one line per trial, which shows the active fault and the time left. */
function createLiveTaskList(
  scenarios: readonly PlannedScenario[],
  { stderr, log, verbose }: Terminal,
): ProgressDisplay {
  const rows = new Map<string, ReturnType<typeof createTrialRow>>();
  for (const planned of scenarios) {
    for (const plan of planned.trials.map(planned.planOf)) {
      // Trials of a system's model are simulated and finish almost at once, so they get no line.
      if (selectClusterForPattern(planned.cluster, plan.pattern) === 'simulated') continue;
      const title = formatTrialTitle(describeTrialForProgress(planned, plan));
      rows.set(title, createTrialRow(title, plan, planned.again));
    }
  }
  const verdicts = new Map(scenarios.map(({ id }) => [id, createHiddenRow()]));
  const scoring = createHiddenRow();
  const stream = stderr as NodeJS.WriteStream;
  const list = new Listr(
    [...rows.values(), ...verdicts.values(), scoring].map(({ task }) => task),
    {
      concurrent: true,
      exitOnError: false,
      // The signal handlers of listr2 would exit the process before the results are saved.
      registerSignalListeners: false,
      renderer: 'default',
      rendererOptions: {
        collapseErrors: false,
        clearOutput: !verbose,
        logger: new ListrLogger({ processOutput: new ProcessOutput(stream, stream) }),
      },
    },
  );
  let running: Promise<unknown> | undefined;
  const endAll = (): void => {
    for (const { end } of rows.values()) end('not run');
    for (const { end } of verdicts.values()) end();
  };
  return {
    log,
    recording: (folder, engine, cluster) => {
      if (running) return;
      log(formatEngine(engine, cluster));
      if (verbose) log(`recording to ${escapeToSingleLine(folder)}`);
      running = list.run();
    },
    begun: (trial) => rows.get(formatTrialTitle(trial))?.start(),
    ended: (trial, how, why) => rows.get(formatTrialTitle(trial))?.end(how, why),
    cutShort: (scenario, { condition, row, trials }, reproduceCommand) => {
      const stoppedScenario = scenarios.find(({ title }) => title === scenario);
      stoppedScenario?.trials.slice(trials).forEach((trialIndex, i) => {
        const reason = `not run: ${row} violated ${condition}${i === 0 ? `; reproduce: ${reproduceCommand}` : ''}`;
        rows
          .get(
            formatTrialTitle(describeTrialForProgress(stoppedScenario, stoppedScenario.planOf(trialIndex))),
          )
          ?.end(reason);
      });
    },
    judging: () => {
      endAll();
      scoring.start('scoring');
    },
    judged: (ended) => {
      const row = verdicts.get(ended.scenario.id);
      if (verbose || hasFailed(ended)) row?.start(formatVerdictLines(ended).join('\n'));
      row?.end(getVerdictTone(ended));
    },
    close: async () => {
      endAll();
      scoring.end();
      await running;
    },
  };
}

/** The row stays hidden until it starts, because listr2 does not draw a task without a title. */
function createHiddenRow() {
  const started = Promise.withResolvers<string | undefined>();
  const ended = Promise.withResolvers<ReturnType<typeof getVerdictTone>>();
  return {
    start: (title: string): void => started.resolve(title),
    end: (tone: ReturnType<typeof getVerdictTone> = 'pass'): void => {
      started.resolve(undefined);
      ended.resolve(tone);
    },
    task: {
      task: async (_, task) => {
        const title = await started.promise;
        if (title !== undefined) task.title = title;
        const tone = await ended.promise;
        if (tone === 'fail' || tone === 'invalid') throw new Error(title);
        if (tone !== 'pass') task.skip(title);
      },
    } satisfies ListrTask,
  };
}

function createTrialRow(
  title: string,
  plan: Pick<TrialPlan, 'end' | 'faultEvents'>,
  reproduceCommand: string,
) {
  const { promise: ended, resolve } = Promise.withResolvers<{ how: string; why?: string | undefined }>();
  let start: Ms | undefined;
  return {
    start: () => {
      start = performance.now();
    },
    end: (how: string, why?: string): void => resolve({ how, why }),
    task: {
      title,
      task: async (_, task) => {
        const tick = setInterval(() => {
          if (start === undefined) return;
          const now = performance.now() - start;
          const left = Math.ceil(Math.max(0, plan.end - now) / 1000);
          task.title = [title, describeActiveFault(plan, now), `${left} s left`].filter(Boolean).join('  ');
        }, 250);
        const { how, why } = await ended;
        clearInterval(tick);
        task.title = title;
        if (how === 'failed') throw new Error(`${title}: ${why ?? 'failed'}; reproduce: ${reproduceCommand}`);
        if (how !== 'complete') task.skip(`${title} (${how})`);
      },
    } satisfies ListrTask,
  };
}

/**
 * The time between progress updates, in ms. Outside a terminal, each update prints a new line, so updates are
 * rarer.
 */
const UPDATE_INTERVAL_MS = { terminal: 200, lines: 5000 } as const;

/**
 * Creates a display that shows how much virtual time has been simulated, and how much faster than real time.
 */
function createSimulationProgress(
  scenarios: readonly PlannedScenario[],
  { stderr, log, verbose, env }: Terminal,
  interactive: boolean,
): ProgressDisplay {
  // On a screen, only failures outlast the progress line.
  const keepsLines = !interactive || verbose;
  const completedByTitle = new Map<string, number>();
  let count = sum(scenarios.map(({ trials }) => trials.length));
  const total = sum(scenarios.map(sumTrialLengths));
  const isTimed = scenarios.some(({ timed }) => timed);
  let start: Ms = 0;
  let completed = 0;
  let variants = 0;
  let reached: () => Ms = () => 0;
  let started = false;
  let timer: NodeJS.Timeout | undefined;
  const searches = new Map<string, SearchProgress>();
  const describeSimulation = (): string => {
    const passed = reached();
    const speed = Math.round(passed / Math.max(1, performance.now() - start));
    const trials = count > 1 ? `, ${completed} of ${count} trials` : '';
    // The simulated time leaves out the variants of a search, which makes the speed meaningless.
    const searched = variants > 0 ? `${pluralize(variants, 'variant')} tried` : `${speed}× real time`;
    return `simulated ${formatDurationSpaced(passed)} of ${formatDurationSpaced(total)} including warm-up${trials}, ${searched}`;
  };
  const update = (): void => {
    const line = isTimed ? describeSearches([...searches.values()]) : describeSimulation();
    if (interactive) stderr.write(`\r\x1b[K${line}`);
    else log(line);
  };
  const stop = (): void => {
    if (!timer) return;
    clearInterval(timer);
    timer = undefined;
    if (keepsLines) update();
    if (interactive) stderr.write(keepsLines ? '\n' : '\r\x1b[K');
  };
  const logAbove = (line: string): void => {
    if (interactive && timer) stderr.write('\r\x1b[K');
    log(line);
  };
  /** A scenario that was skipped or ended early leaves trials that will never run. */
  const dropRemainingTrials = ({ scenario }: EndedScenario): void => {
    const planned = scenarios.find(({ id }) => id === scenario.id);
    if (planned) count -= planned.trials.length - (completedByTitle.get(planned.title) ?? 0);
  };
  return {
    log: logAbove,
    recording: (folder) => {
      if (!started && keepsLines) log(`recording to ${escapeToSingleLine(folder)}`);
      started = true;
    },
    begun: () => undefined,
    ended: (trial, how, why) => {
      completed++;
      completedByTitle.set(trial.scenario, (completedByTitle.get(trial.scenario) ?? 0) + 1);
      if (how === 'failed') logAbove(formatTrialOutcome(trial, how, why));
    },
    judged: (ended) => {
      dropRemainingTrials(ended);
      if (!keepsLines && !hasFailed(ended)) return;
      const isRed = interactive && !env['NO_COLOR'] && hasFailed(ended);
      for (const line of formatVerdictLines(ended))
        logAbove(isRed ? styleText('red', line, { validateStream: false }) : line);
    },
    cutShort: (scenario, early, reproduceCommand) =>
      logAbove(formatEarlyStop(scenario, early, reproduceCommand)),
    advancing: (now) => {
      const before = reached();
      reached = () => before + now();
      start ||= performance.now();
      timer ??= setInterval(update, interactive ? UPDATE_INTERVAL_MS.terminal : UPDATE_INTERVAL_MS.lines);
    },
    triedVariant: () => {
      variants++;
    },
    searching: (state) => searches.set(state.scenario, state),
    found: ({ scenario, seed, trial, row, rule, why }) => {
      logAbove(
        escapeToSingleLine(
          `✗ ${scenario} (seed ${seed}, trial ${trial}), ${row}: ${rule}: ${why.split('\n', 1)[0]}`,
        ),
      );
    },
    judging: () => {
      stop();
      if (keepsLines) log('scoring');
    },
    close: async () => stop(),
  };
}

function describeSearches(searches: readonly SearchProgress[]): string {
  if (searches.length === 0) return 'searching';
  const elapsed = Math.max(...searches.map((search) => search.elapsed));
  const trials = pluralize(sum(searches.map((search) => search.trials)), 'trial');
  const failed = sum(searches.map(({ failedTrials }) => failedTrials));
  return `searched for ${formatDuration(elapsed)} of ${formatDuration(searches[0]!.time)}: ${trials}, ${failed} failed`;
}

/** Plans only the first trial unless the lengths differ, because a simulation can have a million trials. */
function sumTrialLengths({ trials, planOf }: PlannedScenario): Ms {
  if (trials.length === 0) return 0;
  const first = planOf(trials[0]!);
  return first.hasOwnTimes
    ? sum(trials.map((trialIndex) => planOf(trialIndex).end))
    : trials.length * first.end;
}

function createReplayLog({ log }: Terminal): ProgressDisplay {
  return {
    ...quietProgressDisplay,
    log,
    ended: (trace, how) => {
      const { scenario, length } = trace;
      log(
        how === 'complete'
          ? `✓ ${scenario}: replayed ${formatDuration(length)}`
          : formatTrialOutcome(trace, how),
      );
    },
  };
}

/**
 * Wraps a display so that it also prints each event of the run as a line of JSON, for the `jsonl` reporter.
 */
export function withJsonEventLines(display: ProgressDisplay, print: (line: string) => void): ProgressDisplay {
  const events = createProgressEmitter((event) => print(JSON.stringify(event)));
  return {
    ...display,
    recording: (...how) => {
      display.recording(...how);
      events.recording(...how);
    },
    begun: (trial) => {
      display.begun(trial);
      events.begun(trial);
    },
    ended: (...how) => {
      display.ended(...how);
      events.ended(...how);
    },
    judging: () => {
      display.judging();
      events.judging();
    },
  };
}

/**
 * Formats the line for a finished trial, as in "✗ crash (trial 2): failed: no port; reproduce: flatline run
 * crash --seed 42".
 */
export function formatTrialOutcome(trial: TrialProgressInfo, how: string, why?: string): string {
  const outcome = [how, why].filter(Boolean).join(': ');
  const reproduceCommand = how === 'failed' ? `; reproduce: ${trial.again}` : '';
  const mark = { complete: '✓', skipped: '–' }[how] ?? '✗';
  return `${mark} ${formatTrialTitle(trial)}: ${outcome}${reproduceCommand}`;
}

function formatEarlyStop(
  scenario: string,
  { condition, row, trials }: EarlyStop,
  reproduceCommand: string,
): string {
  const count = pluralize(trials, 'trial');
  return `■ ${scenario}: stopped after ${count}: ${row} violated ${condition}; reproduce: ${reproduceCommand}`;
}

function formatTrialTitle({
  scenario,
  trialIndex,
  trialCount,
  system,
}: Pick<TrialProgressInfo, 'scenario' | 'trialIndex' | 'trialCount' | 'system'>): string {
  const name = system === undefined ? scenario : `${scenario}, ${system}`;
  return trialCount > 1 ? `${name} (trial ${trialIndex + 1})` : name;
}

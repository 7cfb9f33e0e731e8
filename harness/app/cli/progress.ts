/** Shows on standard error what a run is doing: a live list on a terminal, plain lines elsewhere. */
import { Listr, ListrLogger, type ListrTask, ProcessOutput } from 'listr2';
import { statementsOf } from '../../../reports/findings.ts';
import {
  clusterFor,
  type EarlyStop,
  type Ms,
  type Origin,
  type PlannedScenario,
  type TrialPlan,
} from '../../base/model.ts';
import { type Progress, silent, type TrialName, trialNameOf } from '../../base/progress.ts';
import { sum } from '../../base/stats/arrays.ts';
import { oneLine } from '../../base/util/escape.ts';
import { formatDuration, formatDurationInWords } from '../../base/util/format-time.ts';
import { pluralize, wrapText } from '../../base/util/text.ts';
import type { TracedRun } from '../../trace/trace.ts';
import { eventProgress } from '../api/progress.ts';
import type { Selected } from '../config/select.ts';
import { faultNow, faultSummary } from './fault-now.ts';
import type { Terminal } from './terminal.ts';

export interface ProgressDisplay extends Progress {
  /** Ends the display, so that later lines appear below it. */
  close(): Promise<void>;
}

/** With `--quiet`. What failed stands in the result. */
export const hiddenProgress: ProgressDisplay = { ...silent, close: async () => undefined };

/** A run replays traces first, then simulates, then runs live. Each has a display of its own. */
export function showProgress({ scenarios, traces }: Selected, terminal: Terminal): ProgressDisplay {
  const within = (origin: Origin): PlannedScenario[] => scenarios.filter(({ cluster }) => cluster === origin);
  const interactive = terminal.stderr.isTTY === true && !terminal.env['CI'];
  const displays: Record<Origin, ProgressDisplay> = {
    simulated: simulatedProgress(within('simulated'), terminal, interactive),
    live: interactive ? liveList(within('live'), terminal) : liveLines(within('live'), terminal),
    real: interactive ? liveList(within('real'), terminal) : liveLines(within('real'), terminal),
    recorded: replayLines(terminal),
  };
  const first = (['simulated', 'live', 'real'] as const).find((cluster) => within(cluster).length > 0);
  let shown = displays[traces.length > 0 ? 'recorded' : (first ?? 'live')];
  return {
    log: (line) => shown.log(line),
    working: terminal.working,
    recording: (folder, engine, cluster) => {
      if (shown !== displays[cluster]) void shown.close();
      shown = displays[cluster];
      shown.recording(folder, engine, cluster);
    },
    begun: (trial) => shown.begun(trial),
    ended: (trial, how, why) => shown.ended(trial, how, why),
    cutShort: (scenario, stop, again) => shown.cutShort?.(scenario, stop, again),
    advancing: (reached) => shown.advancing?.(reached),
    answered: (result) => {
      const [answer] = statementsOf(result);
      const paragraphs = [[answer?.text, answer?.more], [confirmation(within('live'))]];
      for (const texts of paragraphs)
        shown.log(['', ...texts.flatMap((text) => wrapText(text ?? '', WIDTH))].join('\n'));
      shown.log('');
    },
    judging: () => shown.judging(),
    close: () => shown.close(),
  };
}

const WIDTH = 80;

/** Whoever has read the answer should know that nothing better follows. */
function confirmation(repeated: readonly PlannedScenario[]): string {
  const length = sum(repeated.flatMap(({ trials, planOf }) => trials.map((trial) => planOf(trial).end)));
  return `Now repeating the scenarios live (up to ${formatDurationInWords(length)}, plus up to 4 minutes to install Toxiproxy on first use). Ctrl-C stops here and keeps the results.`;
}

function engineLine({ name, origin }: TracedRun['engine'], cluster: Origin): string {
  return `${cluster === 'real' ? 'system' : 'network'}: ${name} (${origin})`;
}

function liveLines(scenarios: readonly PlannedScenario[], { log }: Terminal): ProgressDisplay {
  const faults = new Map(
    scenarios.flatMap(({ title, trials, planOf }) =>
      trials.slice(0, 1).map((first) => [title, faultSummary(planOf(first))]),
    ),
  );
  let started = false;
  return {
    log,
    recording: (folder, engine, cluster) => {
      if (started) return;
      started = true;
      log(engineLine(engine, cluster));
      log(`recording to ${oneLine(folder)}`);
      log('starting processes');
    },
    begun: (trial) => {
      const parts = [formatDuration(trial.length), faults.get(trial.scenario)].filter(Boolean);
      log(`▸ ${titleOf(trial)}: ${parts.join(', ')}`);
    },
    ended: (trial, how, why) => log(formatEnd(trial, how, why)),
    cutShort: (scenario, stop, again) => log(formatEarlyStop(scenario, stop, again)),
    judging: () => log('scoring'),
    close: async () => undefined,
  };
}

/** One line per trial, with what happens in it and the time left. */
function liveList(scenarios: readonly PlannedScenario[], { stderr, log }: Terminal): ProgressDisplay {
  const rows = new Map<string, ReturnType<typeof trialRow>>();
  for (const planned of scenarios) {
    for (const plan of planned.trials.map(planned.planOf)) {
      // models of real systems take moments
      if (clusterFor(planned.cluster, plan.pattern) === 'simulated') continue;
      const title = titleOf(trialNameOf(planned, plan));
      rows.set(title, trialRow(title, plan, planned.again));
    }
  }
  const scoring = trialRow('scoring', { end: 0, faultEvents: [] }, '');
  const stream = stderr as NodeJS.WriteStream;
  const list = new Listr(
    [...rows.values(), scoring].map(({ task }) => task),
    {
      concurrent: true,
      exitOnError: false,
      // listr2 would end the process before results are saved
      registerSignalListeners: false,
      renderer: 'default',
      rendererOptions: {
        collapseErrors: false,
        logger: new ListrLogger({ processOutput: new ProcessOutput(stream, stream) }),
      },
    },
  );
  let running: Promise<unknown> | undefined;
  const endAll = (): void => {
    for (const { end } of rows.values()) end('not run');
  };
  return {
    log,
    recording: (folder, engine, cluster) => {
      if (running) return;
      log(engineLine(engine, cluster));
      log(`recording to ${oneLine(folder)}`);
      running = list.run();
    },
    begun: (trial) => rows.get(titleOf(trial))?.start(),
    ended: (trial, how, why) => rows.get(titleOf(trial))?.end(how, why),
    cutShort: (scenario, { condition, row, trials }, again) => {
      const cut = scenarios.find(({ title }) => title === scenario);
      cut?.trials.slice(trials).forEach((trialIndex, i) => {
        const reason = `not run: ${row} violated ${condition}${i === 0 ? `; reproduce: ${again}` : ''}`;
        rows.get(titleOf(trialNameOf(cut, cut.planOf(trialIndex))))?.end(reason);
      });
    },
    judging: endAll,
    close: async () => {
      endAll();
      scoring.end('complete');
      await running;
    },
  };
}

function trialRow(title: string, plan: Pick<TrialPlan, 'end' | 'faultEvents'>, again: string) {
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
          task.title = [title, faultNow(plan, now), `${left} s left`].filter(Boolean).join('  ');
        }, 250);
        const { how, why } = await ended;
        clearInterval(tick);
        task.title = title;
        if (how === 'failed') throw new Error(`${title}: ${why ?? 'failed'}; reproduce: ${again}`);
        if (how !== 'complete') task.skip(`${title} (${how})`);
      },
    } satisfies ListrTask,
  };
}

/** Time between updates of the line, ms. Outside a terminal, each update is a new line. */
const UPDATE_INTERVAL = { terminal: 200, lines: 5000 } as const;

/** How much virtual time has passed, and how fast. */
function simulatedProgress(
  scenarios: readonly PlannedScenario[],
  { stderr, log }: Terminal,
  interactive: boolean,
): ProgressDisplay {
  const count = sum(scenarios.map(({ trials }) => trials.length));
  const total = sum(
    scenarios.map(({ trials, planOf }) => (trials.length > 0 ? trials.length * planOf(trials[0]!).end : 0)),
  );
  let start: Ms = 0;
  let completed = 0;
  let reached: () => Ms = () => 0;
  let started = false;
  let timer: NodeJS.Timeout | undefined;
  const update = (): void => {
    const passed = reached();
    const speed = Math.round(passed / Math.max(1, performance.now() - start));
    const trials = count > 1 ? `, ${completed} of ${count} trials` : '';
    const line = `simulated ${formatDuration(passed)} of ${formatDuration(total)} including warm-up${trials}, ${speed}× real time`;
    if (interactive) stderr.write(`\r\x1b[K${line}`);
    else log(line);
  };
  const stop = (): void => {
    if (!timer) return;
    clearInterval(timer);
    timer = undefined;
    update();
    if (interactive) stderr.write('\n');
  };
  const logBelow = (line: string): void => {
    stop();
    log(line);
  };
  return {
    log: logBelow,
    recording: (folder) => {
      if (!started) log(`recording to ${oneLine(folder)}`);
      started = true;
    },
    begun: () => undefined,
    ended: (trial, how) => {
      completed++;
      if (how === 'failed') log(formatEnd(trial, how));
    },
    cutShort: (scenario, early, again) => log(formatEarlyStop(scenario, early, again)),
    advancing: (now) => {
      const before = reached();
      reached = () => before + now();
      start ||= performance.now();
      timer ??= setInterval(update, interactive ? UPDATE_INTERVAL.terminal : UPDATE_INTERVAL.lines);
    },
    judging: () => logBelow('scoring'),
    close: async () => stop(),
  };
}

function replayLines({ log }: Terminal): ProgressDisplay {
  return {
    ...hiddenProgress,
    log,
    ended: (trace, how) => {
      const { scenario, length } = trace;
      log(how === 'complete' ? `✓ ${scenario}: replayed ${formatDuration(length)}` : formatEnd(trace, how));
    },
  };
}

/** Adds a line of JSON on standard output for each event of the run. */
export function withEvents(display: ProgressDisplay, print: (line: string) => void): ProgressDisplay {
  const events = eventProgress((event) => print(JSON.stringify(event)));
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

/** `✗ crash (trial 2): failed: no port; reproduce: flatline run crash --seed 42` */
export function formatEnd(trial: TrialName, how: string, why?: string): string {
  const outcome = [how, why].filter(Boolean).join(': ');
  const again = how === 'failed' ? `; reproduce: ${trial.again}` : '';
  return `${how === 'complete' ? '✓' : '✗'} ${titleOf(trial)}: ${outcome}${again}`;
}

function formatEarlyStop(scenario: string, { condition, row, trials }: EarlyStop, again: string): string {
  const count = pluralize(trials, 'trial');
  return `■ ${scenario}: stopped after ${count}: ${row} violated ${condition}; reproduce: ${again}`;
}

function titleOf({
  scenario,
  trialIndex,
  trialCount,
  system,
}: Pick<TrialName, 'scenario' | 'trialIndex' | 'trialCount' | 'system'>): string {
  const name = system === undefined ? scenario : `${scenario}, ${system}`;
  return trialCount > 1 ? `${name} (trial ${trialIndex + 1})` : name;
}

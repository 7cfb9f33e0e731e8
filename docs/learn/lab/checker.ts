/**
 * The web worker that checks the answer to an exercise. It uses the code of `run` and `detectors check`, so
 * the page reports what the terminal would. The page loads this script when the reader first clicks Run, and
 * appends it to the reader's code.
 */
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import {
  type DetectorDefinition,
  defineDetector,
  dropFamilyIfWrapped,
} from '../../../harness/base/detector.ts';
import type { Candidate } from '../../../harness/base/model/candidate.ts';
import type { PlannedScenario } from '../../../harness/base/model/planned-scenario.ts';
import { toPlannedTrials } from '../../../harness/base/model/trial-plan.ts';
import { messageWithSourceLocation } from '../../../harness/base/util/error-place.ts';
import type { ParsedSourceFile } from '../../../harness/base/util/source-file.ts';
import { supplyTrialClock } from '../../../harness/candidates/clock/supply.ts';
import { createCandidate } from '../../../harness/candidates/loading/create.ts';
import { loadDetector } from '../../../harness/candidates/loading/load.ts';
import { RootCauseVerdictCollector } from '../../../harness/judge/contract/causes.ts';
import { BrokenClause } from '../../../harness/judge/contract/clause.ts';
import { buildContractChecks } from '../../../harness/judge/contract/index.ts';
import { formatVerdictSummary, toErrorVerdict } from '../../../harness/judge/contract/verdicts.ts';
import { readScenarioChecks } from '../../../harness/judge/scoring/checks/checks.ts';
import { deriveFindings } from '../../../harness/judge/scoring/conclusions/findings.ts';
import { ScenarioScorer } from '../../../harness/judge/scoring/score.ts';
import { SIMULATOR_ENGINE_INFO } from '../../../harness/run/cluster/simulated/trial.ts';
import { describeFindings } from '../../../reports/findings/index.ts';
import type { FindingStatement } from '../../../reports/findings/statement.ts';
import { buildReliabilityNotes } from '../../../reports/findings/trust.ts';
import { formatValueWithUnit, toDisplayUnit } from '../../../reports/wording/text.ts';
import {
  buildErrorFeedback,
  type ExerciseCheckRequest,
  type ExerciseFeedback,
  type ExerciseSolution,
  type ExerciseWorkerReply,
} from './exercise/messages.ts';
import { installContractPolyfills, registerReaderDetector } from './worker-node.ts';

/**
 * The reader's detector file, which exercise/script.ts wraps in a function at the top of the worker's script.
 */
declare const readerFile: (flatline: object, exported: { default?: DetectorDefinition }) => void;

const reply = (message: ExerciseWorkerReply): void => postMessage(message);

addEventListener('message', ({ data }: MessageEvent<ExerciseCheckRequest>) => {
  void checkAnswer(data)
    .catch((error: unknown) =>
      buildErrorFeedback('Your answer has an error.', messageWithSourceLocation(error)),
    )
    .then(reply);
});

async function checkAnswer({ answer, trials }: ExerciseCheckRequest): Promise<ExerciseFeedback> {
  reply('working');
  const interval = trials?.[0]?.plan.scenario.heartbeat.interval ?? 1000;
  const candidate = await buildCandidate(answer, interval);
  reply('working');
  return trials ? scoreTrials(candidate, trials) : checkContract(candidate);
}

async function buildCandidate(answer: ExerciseSolution, interval: number): Promise<Candidate> {
  if ('file' in answer)
    registerReaderDetector(answer.file, () => supplyTrialClock(evaluateReaderFile(answer.file)));
  const definition = await loadDetector({ detector: 'fixed' });
  const [label, params] =
    'file' in answer
      ? [definition.name, {}]
      : [`fixed ${answer.param}=${answer.value}`, { [answer.param]: Number(answer.value) || answer.value }];
  const problems: string[] = [];
  const loaded = { definition, ...('file' in answer && { file: answer.file }) };
  const candidate = createCandidate(loaded, label, params, interval, ({ message }) => problems.push(message));
  if (!candidate) throw new Error(problems.join('; '));
  return candidate;
}

function evaluateReaderFile(file: string): DetectorDefinition {
  const exported: { default?: DetectorDefinition } = {};
  readerFile({ defineDetector }, exported);
  const { default: definition } = exported;
  if (!definition?.params)
    throw new Error('the file’s default export is not a detector. Add: export default defineDetector({ … })');
  return { ...definition, name: definition.name || file.replace(/\.\w+$/, '') };
}

async function scoreTrials(
  candidate: Candidate,
  trials: NonNullable<ExerciseCheckRequest['trials']>,
): Promise<ExerciseFeedback> {
  const { scenario, seed } = trials[0]!.plan;
  const { name } = scenario;
  const source: ParsedSourceFile = {
    file: `${name}.yaml`,
    value: scenario,
    lines: [],
    locate: () => undefined,
    errorCode: 'invalid-file',
  };
  const planned: PlannedScenario = {
    id: name,
    title: name,
    name,
    cluster: 'simulated',
    seed,
    again: '',
    scenario,
    ...toPlannedTrials(trials.map(({ plan }) => plan)),
    candidates: [candidate],
    checks: readScenarioChecks(scenario, [candidate], source).checks,
  };
  const scorer = await ScenarioScorer.create(planned);
  for (const trial of trials) {
    scorer.add(trial);
    reply('working');
  }
  const { result: scored } = await scorer.score(SIMULATOR_ENGINE_INFO, undefined, () => trials);
  const judged = { scenarios: [scored], state: 'complete' as const, inconclusive: 'warn' as const };
  const result = { ...judged, findings: deriveFindings(judged), tookMs: 0 };
  const statements = describeFindings(result);
  const [first, ...others] = statements;
  return {
    isSolved: statements.some(({ kind }) => kind === 'passed all checks'),
    headline: stripFilePosition(first!),
    evidence: first!.check?.evidence ?? [],
    ticks: scored.checks.map(({ condition, verdict, measured }) => ({
      state: verdict === 'pass' || verdict === 'fail' ? verdict : 'open',
      text: condition,
      more: [
        ...(measured?.value == null
          ? []
          : [`measured: ${formatValueWithUnit(measured.value, toDisplayUnit(measured))}`]),
        ...(verdict === 'inconclusive' ? ['inconclusive: too close to the threshold to be sure'] : []),
      ],
    })),
    sentences: [
      ...(first!.more && !first!.check ? [first!.more] : []),
      ...others.flatMap(statementToSentences),
      ...buildReliabilityNotes(result).map((note) => `WARNING ${note}`),
    ],
  };
}

/**
 * Returns the text of a finding without the file and line of its threshold, because a web page has no
 * scenario file to look at.
 */
function stripFilePosition({ text, check }: FindingStatement): string {
  return check ? text.replace(`(${check.example.where})`, '').trimEnd() : text;
}

function statementToSentences(statement: FindingStatement): string[] {
  const { text, more, check } = statement;
  if (check) return [stripFilePosition(statement), ...check.evidence.map((line) => line.join(' '))];
  return [[text, more].filter(Boolean).join(' ')];
}

async function checkContract(candidate: Candidate): Promise<ExerciseFeedback> {
  installContractPolyfills();
  const definition = dropFamilyIfWrapped(await loadDetector(candidate), candidate.params, detectorWrappers);
  // The exercise's command names no interval either.
  const checks = buildContractChecks(definition, candidate.params, undefined, 1_000_000);
  const byCause = new RootCauseVerdictCollector(checks, ({ sentence, check }) => {
    try {
      check();
      return { sentence };
    } catch (error) {
      if (error instanceof BrokenClause) throw error;
      return toErrorVerdict(sentence, error);
    }
  });
  byCause.judgeAll(() => reply('working'));
  const verdicts = byCause.list();
  return {
    isSolved: verdicts.every(({ broken }) => !broken),
    headline: formatVerdictSummary(candidate.label, verdicts),
    ticks: verdicts.map(({ sentence, broken, notJudged }) => ({
      state: broken ? 'fail' : notJudged ? 'open' : 'pass',
      text: sentence,
      // Remove the `blob:` URL from the message, because a position in the worker's script means nothing to
      // the reader.
      more: broken
        ? [broken.what.replace(/ at \S*blob:\S+/, ''), ...(broken.fix ? [`fix: ${broken.fix}`] : [])]
        : [],
    })),
    sentences: [],
  };
}

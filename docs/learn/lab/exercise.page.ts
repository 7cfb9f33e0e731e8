/**
 * Lets the reader solve an exercise in the page. The task is read from the files and the command inside the
 * `.exercise` element. This script moves them below the editor, under "Run it in a terminal", and keeps them
 * in sync with the reader's answer.
 */
import { checkAnswerInWorker } from './exercise/ask.ts';
import {
  buildErrorFeedback,
  type ExerciseChecklistItem,
  type ExerciseFeedback,
  type ExerciseSolution,
} from './exercise/messages.ts';
import {
  $,
  loadSiteScript,
  planLabTrial,
  type ScenarioInput,
  type SimulatedLabTrial,
  simulateLabTrial,
  yieldToBrowser,
} from './shared.ts';

const MARKS = { pass: ['✓', 'passed'], fail: ['✗', 'failed'], open: ['○', 'inconclusive'] } as const;

for (const [i, exercise] of document.querySelectorAll<HTMLElement>('.exercise').entries())
  setUpExercise(exercise, `flatline.exercise.${location.pathname.split('/').at(-1)}.${i + 1}`);

function setUpExercise(exercise: HTMLElement, storageKey: string): void {
  const { scenario, start, label, isCode, answerOf, takeHome } = parseTask(exercise);
  const terminalSection = createElement(
    'details',
    'home',
    createElement('summary', '', 'Run it in a terminal'),
    ...exercise.childNodes,
  );
  const field = createElement(isCode ? 'textarea' : 'input', '');
  Object.assign(field, { value: loadAnswer(storageKey) ?? start, spellcheck: false, autocapitalize: 'off' });
  field.setAttribute('autocorrect', 'off');
  const run = createElement('button', 'main run-it', 'Run');
  const reset = createElement('button', '', 'Start again');
  const hint = createElement('small', '', isCode ? 'Ctrl+Enter runs it too.' : 'Enter runs it too.');
  const feedback = createElement('div', 'feedback');
  feedback.setAttribute('role', 'status');
  const editor = createElement('label', 'editor', createElement('span', '', label), field);
  exercise.append(editor, createElement('div', 'row', run, reset, hint), feedback, terminalSection);

  const showUncheckedThresholds = (): void => {
    const limits = Object.entries(scenario?.input.thresholds ?? {});
    feedback.replaceChildren(
      ...renderChecks(limits.map(([name, limit]) => ({ state: 'open', text: `${name} ${limit}`, more: [] }))),
    );
  };
  const syncAnswer = (): void => {
    if (field instanceof HTMLTextAreaElement) field.rows = field.value.split('\n').length + 1;
    takeHome(field.value);
  };
  field.addEventListener('input', () => {
    saveAnswer(storageKey, field.value);
    feedback.classList.add('old');
    syncAnswer();
  });
  reset.addEventListener('click', () => {
    field.value = start;
    saveAnswer(storageKey, undefined);
    showUncheckedThresholds();
    syncAnswer();
  });

  let trials: Promise<SimulatedLabTrial['trial'][]> | undefined;
  let running: AbortController | undefined;
  const check = async (stop: AbortSignal): Promise<ExerciseFeedback> => {
    const typed = field.value;
    const checker = String(await loadSiteScript('checker.js', 'flatlineChecker'));
    trials ??= scenario && simulateTrials(scenario.name, scenario.input);
    const question = { answer: answerOf(typed), ...(trials && { trials: await trials }) };
    return stop.aborted
      ? buildErrorFeedback('Stopped.')
      : checkAnswerInWorker(checker, isCode ? typed : '', question, stop);
  };
  const runOrStop = async (): Promise<void> => {
    if (running) return running.abort();
    running = new AbortController();
    run.textContent = 'Stop';
    exercise.dataset['state'] = 'running';
    feedback.classList.remove('old');
    feedback.replaceChildren(createElement('p', '', 'Checking your answer …'));
    const {
      isSolved,
      headline,
      evidence = [],
      ticks,
      sentences,
    } = await check(running.signal).catch(() =>
      buildErrorFeedback(
        'The check could not be loaded.',
        'Press Run again, or do the exercise in a terminal.',
      ),
    );
    running = undefined;
    run.textContent = 'Run';
    exercise.dataset['state'] = isSolved ? 'solved' : 'unsolved';
    feedback.replaceChildren(
      createElement('p', 'headline', headline),
      ...evidence.map(([label, text]) =>
        createElement('p', 'said', createElement('b', '', label), ` ${text}`),
      ),
      ...renderChecks(ticks),
      ...sentences.map((sentence) => createElement('p', 'said', sentence)),
    );
  };
  run.addEventListener('click', () => void runOrStop());
  editor.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' || running || (isCode && !event.ctrlKey && !event.metaKey)) return;
    event.preventDefault();
    void runOrStop();
  });
  showUncheckedThresholds();
  syncAnswer();
}

interface ExerciseTask {
  readonly scenario: { readonly name: string; readonly input: ScenarioInput } | undefined;
  readonly isCode: boolean;
  readonly label: string;
  readonly start: string;
  readonly answerOf: (typed: string) => ExerciseSolution;
  /** Writes the reader's answer into the file or command that is shown for use in a terminal. */
  readonly takeHome: (typed: string) => void;
}

function parseTask(exercise: HTMLElement): ExerciseTask {
  const files = [...exercise.querySelectorAll<HTMLElement>('.file')];
  const fileName = (file: HTMLElement): string => file.querySelector('b')?.textContent ?? '';
  const yaml = files.find(({ dataset }) => dataset['scenario']);
  const scenario = yaml && {
    name: fileName(yaml).replace('.yaml', ''),
    input: JSON.parse(yaml.dataset['scenario']!) as ScenarioInput,
  };
  const command = $('code', files.at(-1));
  // Remove the command's trailing comment. The comment predicts the outcome, which changes with the reader's
  // answer.
  const line = command.textContent.replace(/ {2,}# .*$/, '');
  command.textContent = line;
  const detector = files.find((file) => fileName(file).endsWith('.ts'));
  if (detector) {
    const file = fileName(detector);
    const code = $('code', detector);
    return {
      scenario,
      isCode: true,
      label: file,
      start: code.textContent,
      answerOf: () => ({ file }),
      takeHome: (typed) => code.replaceChildren(typed),
    };
  }
  const [detectorFlag, param = '', start = ''] = /-d fixed:(\w+)=(\S+)/.exec(line)!;
  const stripWhitespace = (typed: string): string => typed.replace(/\s/g, '');
  return {
    scenario,
    isCode: false,
    label: `Your ${param}`,
    start,
    answerOf: (typed) => ({ param, value: stripWhitespace(typed) }),
    takeHome: (typed) =>
      command.replaceChildren(
        line.replace(detectorFlag, () => `-d fixed:${param}=${stripWhitespace(typed)}`),
      ),
  };
}

/**
 * Simulates all trials of the exercise. The reader's answer does not affect the heartbeats, so callers can
 * reuse the trials.
 */
async function simulateTrials(name: string, input: ScenarioInput): Promise<SimulatedLabTrial['trial'][]> {
  const trials: SimulatedLabTrial['trial'][] = [];
  do {
    await yieldToBrowser();
    trials.push((await simulateLabTrial(planLabTrial(name, input, input.seed, trials.length))).trial);
  } while (trials.length < trials[0]!.plan.scenario.trials);
  return trials;
}

/** Renders the list of checks. In a long list, failed checks come first and passed checks are collapsed. */
function renderChecks(ticks: readonly ExerciseChecklistItem[]): HTMLElement[] {
  const renderList = (items: readonly ExerciseChecklistItem[]): HTMLElement[] =>
    items.length === 0 ? [] : [createElement('ul', 'ticks', ...items.map(renderCheck))];
  if (ticks.length <= 5) return renderList(ticks);
  const passed = ticks.filter(({ state }) => state === 'pass');
  return [
    ...renderList(ticks.filter(({ state }) => state !== 'pass')),
    createElement(
      'details',
      '',
      createElement('summary', '', `The ${passed.length} rules that passed`),
      ...renderList(passed),
    ),
  ];
}

function renderCheck({ state, text, more }: ExerciseChecklistItem): HTMLElement {
  const [sign, word] = MARKS[state];
  const mark = createElement('span', 'tick-mark', sign);
  mark.setAttribute('role', 'img');
  mark.setAttribute('aria-label', word);
  return createElement(
    'li',
    `is-${state}`,
    mark,
    createElement('b', '', text),
    ...more.map((line) => createElement('small', '', line)),
  );
}

/**
 * Creates an element with children. Strings become text nodes, so errors from the reader's code cannot inject
 * HTML.
 */
function createElement<T extends keyof HTMLElementTagNameMap>(
  tag: T,
  className: string,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[T] {
  const element = Object.assign(document.createElement(tag), className && { className });
  element.append(...children);
  return element;
}

function loadAnswer(key: string): string | undefined {
  try {
    return localStorage.getItem(key) ?? undefined;
  } catch {
    return undefined; // Storage is blocked.
  }
}

function saveAnswer(key: string, typed: string | undefined): void {
  try {
    if (typed === undefined) localStorage.removeItem(key);
    else localStorage.setItem(key, typed);
  } catch {
    // Storage is blocked or full, so the answer only lasts until the page closes.
  }
}

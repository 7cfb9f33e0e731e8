/**
 * Lets readers solve an exercise in the page. It reads all that it needs from the files and the command inside
 * `<div class="exercise">`, and keeps them below as "Take it home", with the reader's answer in them.
 */
import { ask } from './exercise/ask.ts';
import { type Answer, type Feedback, mishap, type Tick } from './exercise/messages.ts';
import { $, later, loadScript, plan, type Recording, record, type ScenarioInput } from './shared.ts';

const MARKS = { pass: ['✓', 'passed'], fail: ['✗', 'failed'], open: ['○', 'inconclusive'] } as const;

for (const [i, exercise] of document.querySelectorAll<HTMLElement>('.exercise').entries())
  prepare(exercise, `flatline.exercise.${location.pathname.split('/').at(-1)}.${i + 1}`);

function prepare(exercise: HTMLElement, key: string): void {
  const { scenario, start, label, isCode, answerOf, takeHome } = taskIn(exercise);
  const home = made('details', 'home', made('summary', '', 'Run it in a terminal'), ...exercise.childNodes);
  const field = made(isCode ? 'textarea' : 'input', '');
  Object.assign(field, { value: kept(key) ?? start, spellcheck: false, autocapitalize: 'off' });
  field.setAttribute('autocorrect', 'off');
  const run = made('button', 'main run-it', 'Run');
  const reset = made('button', '', 'Start again');
  const hint = made('small', '', isCode ? 'Ctrl+Enter runs it too.' : 'Enter runs it too.');
  const feedback = made('div', 'feedback');
  feedback.setAttribute('role', 'status');
  const editor = made('label', 'editor', made('span', '', label), field);
  exercise.append(editor, made('div', 'row', run, reset, hint), feedback, home);

  const showOpen = (): void => {
    const limits = Object.entries(scenario?.input.thresholds ?? {});
    feedback.replaceChildren(
      ...ticksOf(limits.map(([name, limit]) => ({ state: 'open', text: `${name} ${limit}`, more: [] }))),
    );
  };
  const follow = (): void => {
    if (field instanceof HTMLTextAreaElement) field.rows = field.value.split('\n').length + 1;
    takeHome(field.value);
  };
  field.addEventListener('input', () => {
    keep(key, field.value);
    feedback.classList.add('old');
    follow();
  });
  reset.addEventListener('click', () => {
    field.value = start;
    keep(key, undefined);
    showOpen();
    follow();
  });

  let trials: Promise<Recording['trial'][]> | undefined;
  let running: AbortController | undefined;
  const check = async (stop: AbortSignal): Promise<Feedback> => {
    const typed = field.value;
    const checker = String(await loadScript('checker.js', 'flatlineChecker'));
    trials ??= scenario && trialsOf(scenario.name, scenario.input);
    const question = { answer: answerOf(typed), ...(trials && { trials: await trials }) };
    return stop.aborted ? mishap('Stopped.') : ask(checker, isCode ? typed : '', question, stop);
  };
  const runOrStop = async (): Promise<void> => {
    if (running) return running.abort();
    running = new AbortController();
    run.textContent = 'Stop';
    exercise.dataset['state'] = 'running';
    feedback.classList.remove('old');
    feedback.replaceChildren(made('p', '', 'Checking your answer …'));
    const {
      isSolved,
      headline,
      evidence = [],
      ticks,
      sentences,
    } = await check(running.signal).catch(() =>
      mishap('The check could not be loaded.', 'Press Run again, or do the exercise in a terminal.'),
    );
    running = undefined;
    run.textContent = 'Run';
    exercise.dataset['state'] = isSolved ? 'solved' : 'unsolved';
    feedback.replaceChildren(
      made('p', 'headline', headline),
      ...evidence.map(([label, text]) => made('p', 'said', made('b', '', label), ` ${text}`)),
      ...ticksOf(ticks),
      ...sentences.map((sentence) => made('p', 'said', sentence)),
    );
  };
  run.addEventListener('click', () => void runOrStop());
  editor.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' || running || (isCode && !event.ctrlKey && !event.metaKey)) return;
    event.preventDefault();
    void runOrStop();
  });
  showOpen();
  follow();
}

interface Task {
  readonly scenario: { readonly name: string; readonly input: ScenarioInput } | undefined;
  readonly isCode: boolean;
  readonly label: string;
  readonly start: string;
  readonly answerOf: (typed: string) => Answer;
  /** Writes an answer into the file or the command. */
  readonly takeHome: (typed: string) => void;
}

function taskIn(exercise: HTMLElement): Task {
  const files = [...exercise.querySelectorAll<HTMLElement>('.file')];
  const nameOf = (file: HTMLElement): string => file.querySelector('b')?.textContent ?? '';
  const yaml = files.find(({ dataset }) => dataset['scenario']);
  const scenario = yaml && {
    name: nameOf(yaml).replace('.yaml', ''),
    input: JSON.parse(yaml.dataset['scenario']!) as ScenarioInput,
  };
  const command = $('code', files.at(-1));
  // whether it fails is up to the reader now
  const line = command.textContent.replace(/ {2,}# .*$/, '');
  command.textContent = line;
  const detector = files.find((file) => nameOf(file).endsWith('.ts'));
  if (detector) {
    const file = nameOf(detector);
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
  const [setting, param = '', start = ''] = /-d fixed:(\w+)=(\S+)/.exec(line)!;
  const valueIn = (typed: string): string => typed.replace(/\s/g, '');
  return {
    scenario,
    isCode: false,
    label: `Your ${param}`,
    start,
    answerOf: (typed) => ({ param, value: valueIn(typed) }),
    takeHome: (typed) =>
      command.replaceChildren(line.replace(setting, () => `-d fixed:${param}=${valueIn(typed)}`)),
  };
}

/** No answer changes what happens to the heartbeats, so they are simulated once. */
async function trialsOf(name: string, input: ScenarioInput): Promise<Recording['trial'][]> {
  const trials: Recording['trial'][] = [];
  do {
    await later();
    trials.push((await record(plan(name, input, input.seed, trials.length))).trial);
  } while (trials.length < trials[0]!.plan.scenario.trials);
  return trials;
}

/** What failed comes first. Of a long list, what passed is folded. */
function ticksOf(ticks: readonly Tick[]): HTMLElement[] {
  const listOf = (some: readonly Tick[]): HTMLElement[] =>
    some.length === 0 ? [] : [made('ul', 'ticks', ...some.map(itemOf))];
  if (ticks.length <= 5) return listOf(ticks);
  const passed = ticks.filter(({ state }) => state === 'pass');
  return [
    ...listOf(ticks.filter(({ state }) => state !== 'pass')),
    made('details', '', made('summary', '', `The ${passed.length} rules that passed`), ...listOf(passed)),
  ];
}

function itemOf({ state, text, more }: Tick): HTMLElement {
  const [sign, word] = MARKS[state];
  const mark = made('span', 'tick-mark', sign);
  mark.setAttribute('role', 'img');
  mark.setAttribute('aria-label', word);
  return made('li', `is-${state}`, mark, made('b', '', text), ...more.map((line) => made('small', '', line)));
}

/** Texts stay texts, whatever the reader's code has thrown. */
function made<T extends keyof HTMLElementTagNameMap>(
  tag: T,
  className: string,
  ...inside: (Node | string)[]
): HTMLElementTagNameMap[T] {
  const element = Object.assign(document.createElement(tag), className && { className });
  element.append(...inside);
  return element;
}

function kept(key: string): string | undefined {
  try {
    return localStorage.getItem(key) ?? undefined;
  } catch {
    return undefined; // the reader has forbidden it
  }
}

function keep(key: string, typed: string | undefined): void {
  try {
    if (typed === undefined) localStorage.removeItem(key);
    else localStorage.setItem(key, typed);
  } catch {
    // forbidden or full: the answer lasts as long as the page
  }
}

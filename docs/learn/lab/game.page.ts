/** “Is it dead?” on the front page: the reader is the failure detector. */
import { suspicionsFrom, WATCH, watch } from './2-failure-detection.ts';
import { copyOnClick } from './copy.ts';
import { deedOf, isDecided, monitor, programsDid, scoresOf, story } from './game.ts';
import { $, isCalm, pictureIn, play } from './shared.ts';

const SPEED = 2;
const BEGIN = WATCH.from + 1000;
/** A second press of a nervous finger must not wipe out the result, ms. */
const GRACE = 700;

async function game(): Promise<void> {
  const section = $('#game');
  const button = $<HTMLButtonElement>('#game .big');
  const pause = $<HTMLButtonElement>('#game .pause');
  const words = $('#game .words');
  const rules = words.innerHTML;
  const stage = $('#game .stage');
  const paint = pictureIn(stage);
  // the style sheet leaves room for the button, also in a low window
  const height = Math.floor(Number.parseFloat(getComputedStyle(stage).minHeight));
  let attempt = 0;
  let watched = await watch(attempt);
  let presses: number[] = [];
  let now = BEGIN;
  let state: 'before' | 'running' | 'paused' | 'over' = 'before';
  let isSeen = true;
  let endedAt = 0;
  let said = rules;
  let stop = (): void => undefined;

  const say = (html: string): void => {
    // a screen reader repeats whatever is written
    if (html !== said) words.innerHTML = html;
    said = html;
  };
  const draw = (): void =>
    paint((width) =>
      state === 'over' ? story(watched, presses, width) : monitor(watched, presses, now, width, height),
    );

  function comment(): void {
    const last = suspicionsFrom(presses, watched).at(-1);
    if (last && last.until > now) say('<b>You say that it is dead.</b> If it beats again, you were wrong …');
    else if (last) say('<b class="bad">It was alive.</b> That was a false positive. Keep watching.');
    else say(rules);
  }

  /** Time runs only while somebody can see it. */
  function run(): void {
    stop();
    if (state !== 'running' || !isSeen || document.hidden) return;
    const from = now;
    let drawn = from;
    const frame = (at: number): void => {
      now = from + at;
      if (isDecided(watched, presses, now)) end();
      // who wants less motion sees a new picture twice a second, and no line that moves
      else if (!isCalm() || now - drawn >= 500 * SPEED) {
        drawn = now;
        comment();
        draw();
      }
    };
    stop = play(WATCH.until - from, (WATCH.until - from) / SPEED, frame, end);
  }

  function enter(next: typeof state): void {
    state = next;
    section.dataset['state'] = state;
    button.textContent = { before: 'Start', running: 'It’s dead', paused: 'Resume', over: 'Again' }[state];
    pause.textContent = state === 'paused' ? 'Resume' : 'Pause';
    draw();
    run();
  }

  function end(): void {
    const { you, programs } = scoresOf(watched, presses);
    say(`<b>You ${deedOf(you)}.</b> ${programsDid(programs)}`);
    endedAt = performance.now();
    enter('over');
  }

  async function press(): Promise<void> {
    if (state === 'running') {
      presses = [...presses, now];
      if (isDecided(watched, presses, now)) end();
      else comment();
      return;
    }
    if (state === 'over') {
      if (performance.now() - endedAt < GRACE) return;
      watched = await watch(++attempt);
      presses = [];
      now = BEGIN;
      say(rules);
    }
    enter('running');
  }

  button.addEventListener('click', () => void press());
  pause.addEventListener('click', () => enter(state === 'paused' ? 'running' : 'paused'));
  addEventListener('keydown', (event) => {
    if (event.key !== ' ' || event.target !== document.body || state !== 'running' || !isSeen) return;
    event.preventDefault();
    button.focus({ preventScroll: true });
    void press();
  });
  document.addEventListener('visibilitychange', run);
  new IntersectionObserver(
    (entries) => {
      isSeen = entries.at(-1)!.intersectionRatio >= 0.5;
      run();
    },
    { threshold: 0.5 },
  ).observe(stage);
  copyOnClick(
    $<HTMLButtonElement>('#game .share'),
    () => `Is it dead? I ${deedOf(scoresOf(watched, presses).you)}. You? ${location.href.split('#')[0]}`,
  );
  // shorter words must not move the button under a finger
  words.style.minHeight = `${words.offsetHeight}px`;
  button.disabled = false;
  enter(isCalm() ? 'before' : 'running');
}

void game();

/** Runs the game “Is it dead?” on the front page, in which the reader acts as the failure detector. */
import {
  OBSERVER_GAME_WINDOW,
  pressesToSuspicions,
  simulateObserverGameRound,
} from './2-failure-detection.ts';
import { copyOnClick } from './copy.ts';
import {
  describeReaderScore,
  describeTimeoutScores,
  drawLiveHeartMonitor,
  isGameRoundOver,
  renderGameRoundSummary,
  scoreGameRound,
} from './game.ts';
import { $, createResponsivePainter, playAnimation, prefersReducedMotion } from './shared.ts';

const PLAYBACK_SPEED = 2;
const START_MS = OBSERVER_GAME_WINDOW.from + 1000;
/**
 * Button presses this soon after the end of a round are ignored, so that a double click does not start a new
 * round and clear the result.
 */
const RESTART_GRACE_MS = 700;

async function startGame(): Promise<void> {
  const section = $('#game');
  const button = $<HTMLButtonElement>('#game .big');
  const pause = $<HTMLButtonElement>('#game .pause');
  const words = $('#game .words');
  const rules = words.innerHTML;
  const stage = $('#game .stage');
  const paint = createResponsivePainter(stage);
  // The style sheet chooses a height that leaves room for the button even in a short window.
  const height = Math.floor(Number.parseFloat(getComputedStyle(stage).minHeight));
  let attempt = 0;
  let round = await simulateObserverGameRound(attempt);
  let presses: number[] = [];
  let now = START_MS;
  let state: 'before' | 'running' | 'paused' | 'over' = 'before';
  let isVisible = true;
  let endedAt = 0;
  let currentMessage = rules;
  let stop = (): void => undefined;

  const showMessage = (html: string): void => {
    // Skip identical messages, because a screen reader announces every write.
    if (html !== currentMessage) words.innerHTML = html;
    currentMessage = html;
  };
  const draw = (): void =>
    paint((width) =>
      state === 'over'
        ? renderGameRoundSummary(round, presses, width)
        : drawLiveHeartMonitor(round, presses, now, width, height),
    );

  function updateMessage(): void {
    const last = pressesToSuspicions(presses, round).at(-1);
    if (last && last.until > now)
      showMessage('<b>You say that it is dead.</b> If it beats again, you were wrong …');
    else if (last) showMessage('<b class="bad">It was alive.</b> That was a false positive. Keep watching.');
    else showMessage(rules);
  }

  /** Starts or stops the game clock, which only runs while the game is visible. */
  function run(): void {
    stop();
    if (state !== 'running' || !isVisible || document.hidden) return;
    const from = now;
    let drawn = from;
    const frame = (at: number): void => {
      now = from + at;
      if (isGameRoundOver(round, presses, now)) end();
      // With reduced motion, redraw twice a second instead of scrolling the line.
      else if (!prefersReducedMotion() || now - drawn >= 500 * PLAYBACK_SPEED) {
        drawn = now;
        updateMessage();
        draw();
      }
    };
    stop = playAnimation(
      OBSERVER_GAME_WINDOW.until - from,
      (OBSERVER_GAME_WINDOW.until - from) / PLAYBACK_SPEED,
      frame,
      end,
    );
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
    const { you, programs } = scoreGameRound(round, presses);
    showMessage(`<b>You ${describeReaderScore(you)}.</b> ${describeTimeoutScores(programs)}`);
    endedAt = performance.now();
    enter('over');
  }

  async function press(): Promise<void> {
    if (state === 'running') {
      presses = [...presses, now];
      if (isGameRoundOver(round, presses, now)) end();
      else updateMessage();
      return;
    }
    if (state === 'over') {
      if (performance.now() - endedAt < RESTART_GRACE_MS) return;
      round = await simulateObserverGameRound(++attempt);
      presses = [];
      now = START_MS;
      showMessage(rules);
    }
    enter('running');
  }

  button.addEventListener('click', () => void press());
  pause.addEventListener('click', () => enter(state === 'paused' ? 'running' : 'paused'));
  addEventListener('keydown', (event) => {
    if (event.key !== ' ' || event.target !== document.body || state !== 'running' || !isVisible) return;
    event.preventDefault();
    button.focus({ preventScroll: true });
    void press();
  });
  document.addEventListener('visibilitychange', run);
  new IntersectionObserver(
    (entries) => {
      isVisible = entries.at(-1)!.intersectionRatio >= 0.5;
      run();
    },
    { threshold: 0.5 },
  ).observe(stage);
  copyOnClick(
    $<HTMLButtonElement>('#game .share'),
    () =>
      `Is it dead? I ${describeReaderScore(scoreGameRound(round, presses).you)}. You? ${location.href.split('#')[0]}`,
  );
  // Keep the height of the text constant, so that a shorter message does not move the button under the
  // reader's finger.
  words.style.minHeight = `${words.offsetHeight}px`;
  button.disabled = false;
  enter(prefersReducedMotion() ? 'before' : 'running');
}

void startGame();

/**
 * Plays the animations of an experiment. Playback waits while the experiment is off screen, and readers who
 * prefer reduced motion see only the final frame.
 */
import type { TimelineSpan } from './draw.ts';
import { $, prefersReducedMotion } from './ui.ts';

/** An animation over a span of simulated time. */
export interface AnimationClip extends TimelineSpan {
  /** The playback speed: 2 is twice as fast as real time. */
  readonly speed: number;
  /** Whether the animation restarts at its end. A looping animation does not finish by itself. */
  readonly loops?: boolean;
  /**
   * Draws the frame at time `at`. `before` is the time of the previous frame, or equals `at` after a jump.
   */
  draw(at: number, before: number): void;
  done?(): void;
}

export interface AnimationPlayer {
  /** Starts an animation, replacing the current one. */
  play(clip: AnimationClip): void;
  /** Jumps to time `at` and pauses there. */
  seek(at: number): void;
}

/** Limits the time step of one frame, so that the animation does not skip ahead after the browser stalls. */
const MAX_FRAME_STEP_MS = 250;

/**
 * Creates the player for the experiment with this element ID. The experiment must contain a `.pause` button,
 * which also replays a finished animation.
 */
export function createAnimationPlayer(id: string): AnimationPlayer {
  const button = $<HTMLButtonElement>(`#${id} .pause`);
  let clip: AnimationClip | undefined;
  let at = 0;
  let isPaused = false;
  let isVisible = false;
  let request = 0;

  const isOver = (): boolean => clip !== undefined && at >= clip.until;
  const show = (next: number, before = next): void => {
    const shown = clip!;
    at = next;
    shown.draw(at, before);
    if (isOver()) shown.done?.();
  };
  /**
   * Updates the button and schedules the next frame.
   * @param last the timestamp of the previous frame
   */
  const run = (last?: number): void => {
    cancelAnimationFrame(request);
    const label = isOver() ? 'Replay' : isPaused ? 'Play' : 'Pause';
    if (button.textContent !== label) button.textContent = label;
    if (!clip || isOver() || isPaused || !isVisible) return;
    request = requestAnimationFrame((now) => {
      const shown = clip!;
      const next = at + Math.min(now - (last ?? now), MAX_FRAME_STEP_MS) * shown.speed;
      if (next < shown.until) show(next, at);
      else show(shown.loops ? shown.from : shown.until);
      // The `done` callback may have started another animation, which has its own frame loop.
      if (clip === shown) run(now);
    });
  };

  new IntersectionObserver((entries) => {
    isVisible = entries.at(-1)!.isIntersecting;
    run();
  }).observe($(`#${id}`));
  button.addEventListener('click', () => {
    isPaused = !isPaused && !isOver();
    if (isOver()) show(clip!.from);
    run();
  });

  return {
    play(next) {
      clip = next;
      isPaused = prefersReducedMotion();
      show(isPaused && !next.loops ? next.until : next.from);
      run();
    },
    seek(moment) {
      if (!clip) return;
      isPaused = true;
      show(Math.min(moment, clip.until));
      run();
    },
  };
}

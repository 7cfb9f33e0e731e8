/**
 * Connects the experiments of chapter 6 (protocols) to the controls of its page. The protocol simulator is in
 * patterns.js, which loads when the first experiment starts.
 */

import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import {
  CRASHED,
  drawLane,
  drawTracks,
  endOf,
  NAMES,
  type Runner,
  runnerOf,
  serverAt,
  standing,
  verdictOf,
} from './6-race.ts';
import { cutBy, drawShop, firstServers, outcomeOf, SERVERS, type Shop, STORY, sidesOf } from './6-split.ts';
import { QUIET } from './cluster.ts';
import type { PatternName } from './patterns.ts';
import { projectorOf } from './projector.ts';
import { $, choice, later, latest, loadScript, near, onDrag, pictureIn, reveal } from './ui.ts';

type Engine = typeof import('./patterns.ts');
let loaded: Promise<Engine> | undefined;
const loadEngine = (): Promise<Engine> => {
  loaded ??= loadScript('patterns.js', 'flatlinePatterns') as Promise<Engine>;
  return loaded;
};

near('crash', async () => {
  const { film } = await loadEngine();
  const time = $<HTMLInputElement>('#crash .time');
  const size = $<HTMLInputElement>('#crash .size');
  const result = $('#crash .result');
  const lanes = NAMES.map((name) => $(`#crash [data-pattern=${name}]`).parentElement!);
  const projector = projectorOf('crash');
  const paint = pictureIn($('#crash .stage'));
  let chosen: PatternName | undefined;
  let crashed: number | undefined;
  let runners: Runner[] = [];
  let now = 0;

  const draw = (at: number): void => {
    now = at;
    runners.forEach((runner, i) => {
      $('.net', lanes[i]).innerHTML = drawLane(runner, at);
      $('.count', lanes[i]).textContent = standing(runner, runners, at);
      lanes[i]!.classList.toggle('through', at >= runner.finish);
    });
    time.value = String(at);
    $('#crash .time-out').textContent = at < 0 ? '' : formatMeasuredSecondsNoBreak(at);
    paint((width) => drawTracks(runners, at, width, chosen));
  };
  const start = async (isOld: () => boolean): Promise<void> => {
    const nodes = Number(size.value);
    const victim = crashed ?? CRASHED;
    const bet = chosen;
    $('#crash .size-out').textContent = String(nodes);
    const newRunners: Runner[] = [];
    for (const name of NAMES) {
      await later();
      if (isOld()) return;
      newRunners.push(runnerOf(name, await film(name, nodes, { crashed: victim }), victim));
    }
    if (isOld()) return;
    runners = newRunners;
    const until = endOf(runners);
    time.max = String(until);
    time.disabled = crashed === undefined;
    if (crashed === undefined) {
      result.textContent = 'When you have bet on a cluster, press any server: it crashes in all five.';
      projector.play({ ...QUIET, draw });
      return;
    }
    result.textContent = `Server ${victim + 1} has crashed in all five. Who detects it?`;
    const done = (): void => {
      result.textContent = verdictOf(runners, bet);
      reveal('crash');
    };
    projector.play({ from: 0, until, speed: 2, draw, done });
  };
  const run = latest(start);

  choice<PatternName>('crash', 'pattern', undefined, (name) => {
    chosen = name;
    draw(now);
  });
  for (const lane of lanes) {
    const net = $('.net', lane);
    net.addEventListener('click', ({ clientX, clientY }) => {
      const { left, top, width, height } = net.getBoundingClientRect();
      crashed = serverAt([(clientX - left) / width, (clientY - top) / height], Number(size.value));
      run();
    });
  }
  $('#crash .any').addEventListener('click', () => {
    crashed = crashed === undefined ? CRASHED : (crashed + 1) % Number(size.value);
    run();
  });
  size.addEventListener('input', () => {
    crashed = undefined;
    run();
  });
  time.addEventListener('input', () => projector.seek(Number(time.value)));
  await start(() => crashed !== undefined);
});

near('split', async () => {
  const { film } = await loadEngine();
  const stage = $('#split .stage');
  const rule = $<HTMLInputElement>('#split .majority');
  const result = $('#split .result');
  const projector = projectorOf('split');
  const paint = pictureIn(stage);
  const unpartitioned: Shop = { film: await film('push', SERVERS, { apart: firstServers(4) }), sides: [] };
  let shop = unpartitioned;
  let apart: readonly number[] | undefined;
  let stroke: Shop['stroke'];
  let now = 0;

  const draw = (at: number): void => {
    now = at;
    paint((width) => drawShop({ ...shop, stroke }, at, width));
  };
  const run = latest(async (isOld) => {
    const cut = apart;
    const partitionedFilm = cut && (await film('push', SERVERS, { apart: cut }));
    if (isOld()) return;
    stage.classList.toggle('whole', !partitionedFilm);
    if (!partitionedFilm) {
      shop = unpartitioned;
      result.textContent = 'All ten hear one another. The one with the crown leads.';
      projector.play({ ...QUIET, draw });
      return;
    }
    shop = { film: partitionedFilm, sides: sidesOf(partitionedFilm, cut, rule.checked) };
    result.textContent = 'The cable is cut. Nothing has crashed, and two customers are on their way.';
    const done = (): void => {
      result.textContent = outcomeOf(shop.sides);
      reveal('split');
    };
    projector.play({ ...STORY, draw, done });
  });

  onDrag(stage, (x, y) => (...to) => {
    stroke = [[x, y], to];
    draw(now);
  });
  const onPointerRelease = ({ type }: Event): void => {
    const cut = stroke && type === 'pointerup' && cutBy(...stroke, stage.clientWidth);
    stroke = undefined;
    draw(now);
    if (!cut) return;
    apart = cut;
    run();
  };
  stage.addEventListener('pointerup', onPointerRelease);
  stage.addEventListener('pointercancel', onPointerRelease);
  for (const button of document.querySelectorAll<HTMLElement>('#split [data-apart]'))
    button.addEventListener('click', () => {
      const count = Number(button.dataset['apart']);
      apart = count > 0 ? firstServers(count) : undefined;
      run();
    });
  rule.addEventListener('input', run);
  run();
});

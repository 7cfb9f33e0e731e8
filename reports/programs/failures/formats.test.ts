/** Tests how each report format shows a failure. */
import { describe, expect, test } from 'vitest';
import type { Failure } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import {
  buildConnectionScenario,
  buildRunWithFailures,
  SAMPLE_EXPECTATION,
  SAMPLE_FAILURE,
} from '../../../harness/dev/testing/failures.ts';
import { renderReportFiles } from '../../../harness/dev/testing/reports.ts';
import type { RenderOptions } from '../../define.ts';
import { buildRunReport } from '../../sections/run.ts';

async function render(
  result: Result,
  reporter: string,
  options: Partial<RenderOptions> = {},
): Promise<string> {
  return Object.values(await renderReportFiles(buildRunReport(result), [reporter], options))[0]!;
}

const RUN = buildRunWithFailures([SAMPLE_FAILURE]);
const { diagnosis: _, ...UNDIAGNOSED } = SAMPLE_FAILURE;

describe('the terminal', () => {
  test('shows a failure in place of its check', async () => {
    expect((await render(RUN, 'terminal')).split('\n')).toEqual([
      'FAIL  silent: the client missed a dead server  (src/client.js:10:5)',
      '',
      '      time, s  client                  server',
      '       -0.001  <---------------------- sends ping',
      '        0.000  receives ping',
      '               [link goes silent]',
      '    >   1.000  sends close --x',
      '            ⋮  (2 rows skipped)',
      '        3.000  ~ no traffic for 7 s ~',
      '    >  10.000  FAILS: is still up',
      '',
      '    ❯ src/client.js:10:5',
      '       9| expire() {',
      '      10|   ws.close();',
      '        |      ^',
      '',
      '  cause     A close waits.',
      '  evidence  Nobody answered.',
      '  fix       Destroy the socket.',
      '  check     it was late',
      '  note       Not shown: client2.',
      '  reproduce  flatline run silent',
      '  explain    flatline explain r1',
      '',
      'FAIL  1 scenario: 1 failed.',
    ]);
  });

  test('shows the hint if there is no diagnosis', async () => {
    expect(await render(buildRunWithFailures([UNDIAGNOSED]), 'terminal')).toContain(
      '  hint   Look at silent.\n',
    );
    expect(await render(RUN, 'terminal')).not.toContain('Look at');
  });

  test('names the other scenarios of a failure once, and keeps a check that no failure explains', async () => {
    const checks = [...SAMPLE_FAILURE.checks, { ...SAMPLE_FAILURE.checks[0]!, scenario: 'sleep' }];
    const scenarios = ['silent', 'sleep', 'frozen'].map((name) => buildConnectionScenario(name, {}));
    const text = await render(buildRunWithFailures([{ ...SAMPLE_FAILURE, checks }], scenarios), 'terminal');
    expect(text.match(/^.*(FAIL |sleep|reproduce).*$/gm)).toEqual([
      'FAIL  frozen',
      '  reproduce  flatline run frozen',
      'FAIL  A close waits.  (silent and 1 more scenario)',
      '  reproduce  flatline run silent',
      'FAIL  2 causes in 3 scenarios: 3 failed.',
    ]);
  });

  test('keeps the cause and the line when it is quiet', async () => {
    const text = await render(RUN, 'terminal', { quiet: true });
    expect(text).toMatch(/\(src\/client\.js:10:5\)\n {2}cause +A close waits\./);
    expect(text).not.toMatch(/time, s|❯/);
  });

  test('shows the faults of a shrunk failure in its block only', async () => {
    const entry = {
      scenario: 'silent',
      row: SAMPLE_FAILURE.row,
      rule: 'detection',
      why: '',
      trial: 3,
      originalFaultCount: 4,
      faults: [{ fault: 'crash' }],
      yaml: '',
    } as const;
    const text = await render(
      { ...buildRunWithFailures([{ ...SAMPLE_FAILURE, shrunk: 0 }]), shrunk: [entry] },
      'terminal',
    );
    expect(text).toContain('  shrunk    trial 3, 1 of 4 faults\n  faults    { fault: crash }\n');
    expect(text).not.toContain('Shrunk failures');
  });

  test('a run that compares configurations has the failure as its headline', async () => {
    const scenario = buildConnectionScenario('silent', {});
    const rows = [...scenario.rows, { ...scenario.rows[0]!, label: 'other' }];
    const text = await render(buildRunWithFailures([SAMPLE_FAILURE], [{ ...scenario, rows }]), 'terminal');
    const headline = `FAIL  silent › ${SAMPLE_FAILURE.row}: the client missed a dead server  (src/client.js:10:5)`;
    expect(text.match(/^FAIL.*/gm)).toEqual([headline, headline]);
    expect(text.lastIndexOf(headline)).toBeGreaterThan(text.indexOf('reproduce'));
    expect(text).not.toContain('silent.yaml');
  });
});

describe('a GitHub annotation', () => {
  async function listHeads(failure: Failure, where = SAMPLE_EXPECTATION.where): Promise<string[]> {
    const run = buildRunWithFailures([failure], [buildConnectionScenario('silent', { where })]);
    return (await render(run, 'github')).match(/^::error .*?(?=::)/gm) ?? [];
  }
  const title = 'title=FAIL silent%3A A close waits.';
  const inLibrary = { ...SAMPLE_FAILURE, location: { ...SAMPLE_FAILURE.location!, library: 'ws' } };

  test('is on the faulty line', async () => {
    expect(await listHeads(SAMPLE_FAILURE)).toEqual([`::error file=src/client.js,line=10,col=5,${title}`]);
  });

  test('for a line of a library is on the user’s scenario, but never on a built-in one', async () => {
    expect(await listHeads(inLibrary, 'mine.yaml:3:4')).toEqual([
      `::error file=mine.yaml,line=3,col=4,${title}`,
    ]);
    expect(await listHeads(inLibrary)).toEqual([`::error ${title}`]);
  });
});

test('JUnit has the cause and the line in the message, and the timeline in the text', async () => {
  const xml = await render(RUN, 'junit');
  expect(xml).toContain('it was late; cause: A close waits. (src/client.js:10:5)" type="failure">');
  expect(xml).toContain('1.000  sends close --x\n');
});

test('a fence in a source line does not end the Markdown block', async () => {
  const location = { ...SAMPLE_FAILURE.location!, excerpt: [{ line: 10, text: 'x = ````;' }] };
  const markdown = await render(buildRunWithFailures([{ ...SAMPLE_FAILURE, location }]), 'markdown');
  expect(markdown).toContain('`````text\n❯ src/client.js:10:5\n  10| x = ````;\n    |     ^\n`````\n');
});

describe('the page of a connection run', () => {
  test.each(['html', 'markdown'])('%s has nothing of a comparison of detectors', async (reporter) => {
    const text = await render(RUN, reporter);
    const body = text.replace(/<(style|script)>.*?<\/\1>/gs, '');
    expect(body).not.toMatch(
      /Budget|Trade-off|ruled out|can be chosen|No node crashed|suspected by all|Persistent connections|received, the first/,
    );
  });

  test('a run without checks counts its false positives in the headline', () => {
    const run = buildRunWithFailures([], [buildConnectionScenario('silent')]);
    const finding = {
      kind: 'nothing to compare',
      reason: 'no crashes',
      crashes: 0,
      settings: 1,
      clean: 1,
    } as const;
    expect(buildRunReport({ ...run, findings: [finding] }).title).toMatch(
      / had (no|\d+) false positives? in [\d.]+ link-/,
    );
  });

  test('draws arrows, bars and the bracket between the grid rows of their ends', async () => {
    const page = await render(RUN, 'html');
    expect(page.match(/<(i class="(lost|link-fault|connection|bracket)|svg style)[^>]*>/g)).toEqual([
      '<i class="link-fault endless" style="--c:0;--w:1;grid-row:8/19">',
      '<i class="connection starts-hidden endless" style="--c:0;--w:0;grid-row:2/19">',
      '<i class="bracket" style="--c:0;--w:0;grid-row:10/18">',
      '<svg style="--c:0;--w:1;grid-row:4/6">',
      '<i class="lost" style="--c:0;--w:1;grid-row:10">',
    ]);
  });

  test('tells a screen reader what the drawing shows', async () => {
    const page = await render(RUN, 'html');
    expect(page.match(/(?<=<span class="hidden"> )[^<]*/g)).toEqual([
      '(to client, arrives at 0.000)',
      '(fault)',
      '(to server, never arrives; evidence)',
      '(evidence)',
    ]);
  });

  test('links a scenario to its failure, and shows a result without failures', async () => {
    expect(await render(RUN, 'html')).toMatch(/id="failure-1:".*<a href="#failure-1:">silent<\/a>/s);
    expect(await render(buildRunWithFailures([]), 'html')).toMatch(
      /it was late.*Look at silent\..*flatline run silent/s,
    );
  });
});

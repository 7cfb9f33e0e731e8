/** The one line that a run redraws on a screen, and the lines that stay above it. */
import { styleText } from 'node:util';
import { formatVerdictLines, getVerdictTone } from '../../../../reports/checks/verdict-lines.ts';
import type { EndedScenario, Progress } from '../../../base/progress.ts';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import type { Terminal } from '../terminal.ts';

export interface ProgressDisplay extends Progress {
  /** Stops updating the display, so that later output appears below it. */
  close(): Promise<void>;
}

/** In a pipe, each update prints a new line, so updates are rarer. */
const UPDATE_INTERVAL_MS = { screen: 200, pipe: 5000 } as const;

const ERASE_LINE = '\r\x1b[K';
/** A line that wrapped could not be erased, so the terminal is told to cut it at its edge. */
const DISABLE_WRAP = '\x1b[?7l';
const ENABLE_WRAP = '\x1b[?7h';

export class ProgressLine {
  readonly isOnScreen: boolean;
  /** On a screen without `--verbose`, only failures outlast the progress line. */
  readonly keepsDetails: boolean;
  private readonly terminal: Terminal;
  private readonly describe: () => string;
  private timer: NodeJS.Timeout | undefined;
  private isDrawn = false;

  constructor(terminal: Terminal, describe: () => string) {
    this.terminal = terminal;
    this.describe = describe;
    this.isOnScreen = terminal.stderr.isTTY === true && !terminal.env['CI'];
    this.keepsDetails = !this.isOnScreen || terminal.verbose;
  }

  start(): void {
    this.timer ??= setInterval(
      () => this.draw(this.describe()),
      UPDATE_INTERVAL_MS[this.isOnScreen ? 'screen' : 'pipe'],
    );
  }

  stop(): void {
    this.erase();
    if (!this.timer) return;
    clearInterval(this.timer);
    this.timer = undefined;
    this.logDetail(this.describe());
  }

  readonly log = (text: string): void => {
    this.erase();
    this.terminal.log(text);
  };

  readonly showStep = (text: string): void => {
    if (this.keepsDetails) this.log(text);
    else if (!this.timer) this.draw(text);
  };

  logDetail(text: string): void {
    if (this.keepsDetails) this.log(text);
  }

  logFailure(text: string): void {
    const isRed = this.isOnScreen && !this.terminal.env['NO_COLOR'];
    this.log(isRed ? styleText('red', text, { validateStream: false }) : text);
  }

  logVerdict(ended: EndedScenario): void {
    const tone = getVerdictTone(ended);
    for (const text of formatVerdictLines(ended)) {
      if (tone === 'fail' || tone === 'invalid') this.logFailure(text);
      else this.logDetail(text);
    }
  }

  private draw(status: string): void {
    const text = escapeToSingleLine(status);
    this.isDrawn = this.isOnScreen;
    if (this.isOnScreen) this.terminal.stderr.write(`${ERASE_LINE}${DISABLE_WRAP}${text}${ENABLE_WRAP}`);
    else this.terminal.log(text);
  }

  private erase(): void {
    if (this.isDrawn) this.terminal.stderr.write(ERASE_LINE);
    this.isDrawn = false;
  }
}

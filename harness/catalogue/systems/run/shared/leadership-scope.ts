/** Reads the groups `key` and `term` of the patterns in `leads` and `stepsDown`. */
import type { LeadershipScope } from '../../../../base/event-log.ts';
import { cleanProgramOutput } from '../../../../base/secrets/clean-text.ts';
import { escapeForTerminal } from '../../../../base/util/escape.ts';
import type { RealSystemDefinition } from './define.ts';

const LEADS_GROUPS = ['peer', 'key', 'term'] as const;
export type LeadsGroup = (typeof LEADS_GROUPS)[number];

const MAX_LABEL_CHARS = 80;

type LeadershipPatterns = Pick<RealSystemDefinition, 'leads' | 'stepsDown'>;

export function listLeadsGroups({ leads = [] }: LeadershipPatterns): LeadsGroup[] {
  return LEADS_GROUPS.filter((group) => leads.some(({ source }) => source.includes(`(?<${group}>`)));
}

export class LeadershipScopeReader {
  readonly #patterns: LeadershipPatterns;
  /** If `leads` has no key, there is one role, whatever `stepsDown` captures. */
  readonly #hasKeys: boolean;
  readonly #labels = new Map<string, string>();

  constructor(patterns: LeadershipPatterns) {
    this.#patterns = patterns;
    this.#hasKeys = listLeadsGroups(patterns).includes('key');
  }

  /** Returns what the first pattern that matches a line captures. */
  read(field: keyof LeadershipPatterns, line: string): LeadershipScope {
    const pattern = this.#patterns[field]?.find((candidate) => line.search(candidate) !== -1);
    if (!pattern) return {};
    pattern.lastIndex = 0;
    const { key, term } = pattern.exec(line)?.groups ?? {};
    return {
      ...(key && this.#hasKeys && { key: this.#getLabel(key) }),
      ...(term && { term: this.#getLabel(term) }),
    };
  }

  /** Makes a text fit to be stored and shown. One that had to change gets a number, which keeps it distinct. */
  #getLabel(text: string): string {
    const known = this.#labels.get(text);
    if (known !== undefined) return known;
    const clean = escapeForTerminal(cleanProgramOutput(text)).slice(0, MAX_LABEL_CHARS);
    const label = clean === text ? text : `${clean} #${this.#labels.size + 1}`;
    this.#labels.set(text, label);
    return label;
  }
}

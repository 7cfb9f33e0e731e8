/** Orders and shards test files by their recorded times. */
import type { TestSequencer, TestSpecification, Vitest } from 'vitest/node';
import { estimateTestSeconds, readRecordedTimes } from './recorded-times.ts';
import { toRepositoryPath } from './results.ts';

export class RecordedTimeSequencer implements TestSequencer {
  readonly #vitest: Vitest;
  readonly #times = readRecordedTimes();

  constructor(vitest: Vitest) {
    this.#vitest = vitest;
  }

  /** Starts the slowest files first, because a slow file that started last would end up running alone. */
  sort(files: TestSpecification[]): TestSpecification[] {
    const byPath = files.toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1));
    return byPath.sort((a, b) => this.#estimateSeconds(b) - this.#estimateSeconds(a));
  }

  /** Splits each project on its own, because a second of a serial project costs more than one of another. */
  shard(files: TestSpecification[]): TestSpecification[] {
    const { index, count } = this.#vitest.config.shard!;
    const projects = Map.groupBy(this.sort(files), ({ project }) => project.name);
    return [...projects.values()].flatMap(
      (projectFiles) => balanceShards(projectFiles, count, (file) => this.#estimateSeconds(file))[index - 1]!,
    );
  }

  #estimateSeconds({ moduleId }: TestSpecification): number {
    return estimateTestSeconds(toRepositoryPath(moduleId), this.#times);
  }
}

/** Longest-processing-time scheduling: gives each item to the shard with the least work so far. */
export function balanceShards<T>(
  slowestFirst: readonly T[],
  count: number,
  cost: (item: T) => number,
): T[][] {
  const shards = Array.from({ length: count }, (): T[] => []);
  const totals = shards.map(() => 0);
  for (const item of slowestFirst) {
    const lightest = totals.indexOf(Math.min(...totals));
    shards[lightest]!.push(item);
    totals[lightest]! += cost(item);
  }
  return shards;
}

import { BaseSequencer, type TestSpecification } from 'vitest/node';

/**
 * The test files that take minutes. They start first, because a slow file that started last would end up
 * running alone.
 */
const SLOWEST_FILES = /(guides|site|patterns|products)\.long\.test\.ts$/;

export class LongestTestsFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const isLongest = ({ moduleId }: TestSpecification): boolean => SLOWEST_FILES.test(moduleId);
    return [...sorted.filter(isLongest), ...sorted.filter((file) => !isLongest(file))];
  }
}

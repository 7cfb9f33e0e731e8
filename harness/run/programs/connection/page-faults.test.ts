import { expect, test } from 'vitest';
import { PageState } from '../../../catalogue/systems/connection/page/state.ts';
import { PageFaults } from './page-faults.ts';

function watchPage(): { page: PageState; changes: string[] } {
  const page = new PageState();
  const changes: string[] = [];
  page.onChange((condition, holds) => changes.push(`${holds ? '+' : '-'}${condition}`));
  return { page, changes };
}

test('a page is hidden before it is frozen, and resumes before it is shown', async () => {
  const { page, changes } = watchPage();
  const resume = await new PageFaults((conditions) => page.update(conditions)).add({ condition: 'frozen' });
  await resume();
  expect(changes).toEqual(['+hidden', '+frozen', '-frozen', '-hidden']);
});

test('a page stays hidden until the last of its faults has ended', async () => {
  const { page, changes } = watchPage();
  const faults = new PageFaults((conditions) => page.update(conditions));
  const show = await faults.add({ condition: 'hidden', wakeUp: 7 });
  const resume = await faults.add({ condition: 'frozen' });
  await show();
  expect(changes).toEqual(['+hidden', '+frozen']);
  await resume();
  expect(page.is('hidden')).toBe(false);
});

test('a restarted page learns of the faults that are under way', async () => {
  let { page } = watchPage();
  const faults = new PageFaults((conditions) => page.update(conditions));
  await faults.add({ condition: 'hidden', wakeUp: 7 });
  page = new PageState();
  await faults.resend();
  expect([page.is('hidden'), page.wakeUp]).toEqual([true, 7]);
});

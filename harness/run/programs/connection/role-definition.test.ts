import { expect, test } from 'vitest';
import { type RoleSelection, selectRole } from './role-definition.ts';

const TIMES = { interval: 30_000, timeout: 30_000 };
const SELECTION: RoleSelection = { file: 'chat.mjs', role: 'client', settings: { ...TIMES, retries: 5 } };

test('a role whose file has only options cannot read the times that flatline measures', () => {
  const { settings, ownSettings } = selectRole({ settings: { retries: 3 } }, SELECTION);
  expect(() => ownSettings.interval).toThrow('the export settings has no interval');
  expect(() => ownSettings.timeout).toThrow('the export settings has no timeout');
  expect({ ...ownSettings }).toEqual({ retries: 5 });
  expect(settings).toEqual(SELECTION.settings);
});

test.each([{ settings: TIMES }, {}])('a role of the exports %j gets the times', (exports) => {
  expect(selectRole(exports, SELECTION).ownSettings).toEqual(SELECTION.settings);
});

import { expect, test } from 'vitest';
import { CommandReports } from './reports.ts';

test.each([
  ['closed: maximum age', true],
  ['closed: timeout', false],
])('the line %j reports a planned close: %s', (line, planned) => {
  const downs = [];
  const context = { host: '', port: 0, up() {}, down: (...values) => downs.push(values) };
  const definition = { command: 'client', up: /^open/, down: /^closed: (?<planned>maximum age)?/ };
  const reports = new CommandReports(definition, context, {}, undefined);
  reports.readLine('open');
  reports.readLine(line);
  expect(downs).toEqual([['', line, { planned }]]);
});

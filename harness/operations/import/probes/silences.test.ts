import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

const HEAD = 'seq,sent_ms,arrived_ms,peer,incarnation\n';

test('finds the longest silences of all senders', async () => {
  const { imported } = await importLogText(
    `${HEAD}0,0,1,a,0\n1,100,101,a,0\n2,200,,a,0\n3,300,301,a,0\n0,0,50,b,0\n1,100,450,b,0\n`,
  );
  expect(imported.silences).toEqual([
    { peer: 'b', from: 50, length: 400 },
    { peer: 'a', from: 101, length: 200 },
    { peer: 'a', from: 1, length: 100 },
  ]);
});

test('an overtaken heartbeat does not end a silence, and a restart is none', async () => {
  const { imported } = await importLogText(
    `${HEAD}0,0,1,a,0\n2,200,201,a,0\n1,100,250,a,0\n3,300,301,a,0\n0,5000,5001,a,1\n`,
  );
  expect(imported.silences).toEqual([
    { peer: 'a', from: 1, length: 200 },
    { peer: 'a', from: 201, length: 100 },
  ]);
});

test('keeps five', async () => {
  const lines = Array.from({ length: 50 }, (_, seq) => `${seq},${seq ** 2},${seq ** 2},a,0\n`);
  const { imported } = await importLogText(`${HEAD}${lines.join('')}`);
  expect(imported.silences.map(({ length }) => length)).toEqual([97, 95, 93, 91, 89]);
});

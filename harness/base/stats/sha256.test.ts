import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import { portableSha256, sha256 } from './sha256.ts';

test('pages get the same random numbers as Node', () => {
  for (const length of [0, 1, 54, 55, 56, 63, 64, 65, 119, 120, 1000]) {
    const text = 'aé€😀'.repeat(length).slice(0, length).toWellFormed();
    expect(portableSha256(text)).toBe(hash('sha256', text, 'binary'));
    expect(sha256(text)).toBe(portableSha256(text));
  }
});

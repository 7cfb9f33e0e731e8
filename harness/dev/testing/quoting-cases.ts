/** Arguments that the tests of quoting pass through real shells. */

/** Arguments that have one spelling for bash, PowerShell and cmd. */
export const PORTABLE_ARGUMENTS: readonly string[] = [
  'crash',
  'loss=5%',
  'redis@7.2',
  'fixed:timeout=500ms|1s|2s',
  'phi:threshold=3,window=100',
  '@scope/name',
  '-a.b',
  './half the #1 (copy).yaml',
  "it's",
  'p(50) < 10s & more; ^OK *',
  '{n}',
  'crash$',
  '(a$|b$)',
  'pod!=a',
  '.flatline\\runs\\2026-01-01',
  'C:\\my project\\a.yaml',
];

/** Arguments that bash reads differently between double quotes, but on which cmd and PowerShell agree. */
export const WINDOWS_ARGUMENTS: readonly string[] = ['\\\\server\\share', '^(?!day)', 'say "a b" now'];

/** Arguments that no spelling brings through both cmd and PowerShell. */
export const EXPANDED_ARGUMENTS: readonly string[] = [
  "$HOME's",
  '$(echo a)',
  'a`b',
  '%PATH%',
  '“a”',
  'a\n$b',
];

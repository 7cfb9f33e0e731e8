/**
 * Awkward names that users might choose: several writing systems, spaces, markup and formulas. Some differ
 * only in characters that a URL cannot contain.
 */
export const AWKWARD_TEST_NAMES = [
  '测试 网络',
  'тест',
  'שלום עולם',
  'اختبار الشبكة',
  'परीक्षण',
  'δοκιμή',
  '🚀 rocket',
  'a b',
  'a-b',
  'a%b',
  'today',
  '=1+1',
  '<b>x&amp;y',
  '$x_1$ @someone :tada:',
];

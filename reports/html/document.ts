/** Wraps a page body in a self-contained HTML document that needs no network access. */
import { createHash } from 'node:crypto';
import { type Html, html } from './markup.ts';
import { sharedPageScript as commonScript } from './script.ts';
import { sharedPageCss } from './style.ts';

export function renderHtmlDocument(title: string, body: Html, pageCss = '', pageScript = ''): string {
  // Indentation, comments and line breaks would add 2 kB to every page.
  const script = (commonScript + pageScript).replace(/^ +(?:\/\/.*\n)?|(?<=[;{])\n+/gm, '');
  const hash = createHash('sha256').update(script).digest('base64');
  const policy = `default-src 'none'; script-src 'sha256-${hash}'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${policy}">
${html`<title>${title}</title>`.text}
<style>${sharedPageCss}${pageCss}</style>
</head>
<body>
${body.text}
<script>${script}</script>
</body>
</html>
`;
}

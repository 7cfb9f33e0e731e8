/** How a client's first connection began and ended, for the errors about the set-up. */

const MAX_SHOWN_STEPS = 6;

export interface OpeningRequest {
  readonly kind: 'request';
  /** The method and the path, without the query and without segments that may be secret. */
  readonly target: string;
  /** `local` stands for the answer that flatline gives inside a page. */
  readonly status: number | 'local' | 'none';
  /** Engine.IO is the transport of socket.io. */
  readonly protocol: 'engine.io' | 'other';
}

export type OpeningStep =
  | OpeningRequest
  | { readonly kind: 'close'; readonly code: number; readonly reason: string }
  /** The server that the built-in client has reached passes its handshakes to Engine.IO. */
  | { readonly kind: 'engine.io-server' };

/** Adds the distinct steps below the headline of an error. The last one is always among them. */
export function appendOpening(headline: string, steps: readonly OpeningStep[]): string {
  const lines = [...new Set(steps.flatMap((step) => describeStep(step) ?? []))];
  if (lines.length === 0) return headline;
  const shown =
    lines.length > MAX_SHOWN_STEPS ? [...lines.slice(0, MAX_SHOWN_STEPS - 1), '…', lines.at(-1)] : lines;
  return [headline, "the client's first requests:", ...shown].join('\n    ');
}

function describeStep(step: OpeningStep): string | undefined {
  switch (step.kind) {
    case 'request':
      return `${step.target}: ${describeStatus(step.status)}`;
    case 'close':
      return `the WebSocket closed with code ${step.code}${step.reason && ` ("${step.reason}")`}`;
    case 'engine.io-server':
      return undefined;
  }
}

function describeStatus(status: OpeningRequest['status']): string {
  if (status === 'local') return '200 and {}, from flatline';
  return status === 'none' ? 'no answer' : String(status);
}

/** The entry point of the process that compiles one bundle. It reads a `BundleRequest` from stdin. */
import { createWriteStream } from 'node:fs';
import { json } from 'node:stream/consumers';
import { answerRequest } from './answer-request.ts';
import type { BundleRequest } from './bundle.ts';

/** Not stdout, where the user's options and the compiler may print. */
const ANSWER_DESCRIPTOR = 3;

const answer = await answerRequest((await json(process.stdin)) as BundleRequest);
createWriteStream('', { fd: ANSWER_DESCRIPTOR }).end(JSON.stringify(answer), () => process.exit(0));

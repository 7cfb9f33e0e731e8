import { test } from 'vitest';
import { listRepositoryKits } from './kits.ts';
import { replayKit } from './replay.ts';

test.for(listRepositoryKits().slice(-1))('programs and files of $name work with the package', replayKit);

#!/usr/bin/env -S node --conditions=flatline-source
/**
 * The entry point of `npx flatline` in a clone of the repository. It runs the sources, so no build is needed.
 */
import '../../app/cli/bin.ts';

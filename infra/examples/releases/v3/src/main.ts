#!/usr/bin/env node
import { releaseProgram } from '@moult/cli/program';
import { identity } from './identity.js';

const load = async () => (await import('./index.js')).infraV3;
process.exitCode = await releaseProgram({ ...identity, load }, process.argv.slice(2));

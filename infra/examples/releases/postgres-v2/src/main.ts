#!/usr/bin/env node
import { releaseProgram } from '@moult/cli/program';
import { identity } from './identity.js';

const load = async () => (await import('./index.js')).infraPostgresV2;
process.exitCode = await releaseProgram({ ...identity, load }, process.argv.slice(2));

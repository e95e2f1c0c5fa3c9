#!/usr/bin/env node
import { runSetupProgram } from '@moult/cli/internal/program';

process.exitCode = await runSetupProgram(process.argv.slice(2));

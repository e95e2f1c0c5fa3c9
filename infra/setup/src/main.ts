#!/usr/bin/env node
import { setupProgram } from '@moult/cli/internal/program';

process.exitCode = await setupProgram(process.argv.slice(2));

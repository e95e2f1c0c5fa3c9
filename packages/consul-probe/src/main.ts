#!/usr/bin/env node
import { runAsProcess } from '@moult/member-probe/internal';
import { runProgram } from './cli/program.js';

await runAsProcess(runProgram);

import { consulService } from '@moult/cli';
import { Laboratory, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { noteTerraform, type NotedTerraform } from './testing/noted-terraform.js';
import { takeOwnBlock } from './testing/own-block.js';

const { v1, v2 } = scripts.consul;

/**
 * The frequently used commands to time on a cluster of `infra-v1`, and whether each starts Terraform. The first `plan` of each release
 * does; a repeated one does not.
 */
const commandLine = [
  ['plan, an upgrade is due', [v2, 'plan'], 'starts'],
  ['the same again', [v2, 'plan'], 'starts none'],
  ['plan, no upgrade is due', [v1, 'plan'], 'starts'],
  ['the same again', [v1, 'plan'], 'starts none'],
  ['status', [v1, 'status'], 'starts none'],
] as const;

/** The duration of one command, broken down by phase (ms). */
interface Spent {
  /** The total time from the start of the command until it exits. */
  readonly whole: number;
  /** The time until the command's first AWS request, spent on starting Node.js and loading the program. */
  readonly loading: number;
  readonly terraform: number;
}

let lab: Laboratory;
let terraform: NotedTerraform;

beforeAll(async () => {
  await takeOwnBlock();
  lab = await Laboratory.open(consulService, 0);
  terraform = await noteTerraform(lab.folder);
  const end = await lab.type([v1, 'create']);
  expect(end.code, end.said).toBe(0);
});

afterAll(() => lab[Symbol.asyncDispose]());

async function timed(args: readonly [script: string, ...string[]]): Promise<Spent> {
  const since = new Date();
  const end = await lab.type(args, { env: terraform.env });
  const whole = Date.now() - since.getTime();
  expect([0, 2], end.said).toContain(end.code);
  // Select only the operator's AWS calls. The instances make calls too, with their own credentials.
  const [first] = lab.cloud.calls({ since, caller: lab.cloud.credentials.accessKeyId });
  const runs = await terraform.runs();
  return {
    whole,
    loading: Date.parse(first?.time ?? '') - since.getTime(),
    terraform: runs.reduce((sum, { ms }) => sum + ms, 0),
  };
}

/** The median of three runs. */
function median(all: readonly Spent[], part: keyof Spent): string {
  const [, middle = 0] = all.map((one) => one[part]).sort((one, other) => one - other);
  return `${(middle / 1_000).toFixed(1)} s`;
}

test('Terraform is started only for a new plan, and the times are printed', async () => {
  const times = commandLine.map((): Spent[] => []);
  for (let round = 1; round <= 3; round += 1) {
    for (const [at, [name, args, expected]] of commandLine.entries()) {
      const spent = await timed(args);
      expect(spent.terraform > 0 ? 'starts' : 'starts none', name).toBe(expected);
      times[at]?.push(spent);
    }
  }
  const rows = commandLine.map(([command], at) => {
    const all = times[at] ?? [];
    const [whole, loading, inTerraform] = (['whole', 'loading', 'terraform'] as const).map((part) =>
      median(all, part),
    );
    return { command, whole, loading, terraform: inTerraform };
  });
  console.table(rows);
}, 600_000);

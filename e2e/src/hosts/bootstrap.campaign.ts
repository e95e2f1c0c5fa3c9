import { randomUUID } from 'node:crypto';
import { expect, test } from 'vitest';
import { createMinimalRoot } from './test-support/minimal-root.js';

/** Each test downloads and installs everything, as on a new machine. */
const testMs = 3_600_000;

const suites = ['bookworm', 'trixie'];

const absentTools = 'for tool in "$@"; do if command -v "$tool"; then exit 1; fi; done';
const requireAbsent = (tools: string): string => `set -- ${tools}; ${absentTools}`;

test.each(suites)(
  'in a minimal %s, bootstrap ends with a moto and a Terraform that work',
  async (suite) => {
    await using root = await createMinimalRoot(suite);
    await root.run(requireAbsent('python3 curl terraform moto_server ip'));
    const first = await root.run(
      'git clone --quiet /srv/moult.git /root/moult; cd /root/moult; npm run bootstrap',
    );
    expect(first).toContain('/root/.cache/moult/moto-');
    await root.run(requireAbsent('chromium curl jq'));
    // Another project of this user downloads neither moto nor the provider again.
    const second = await root.run('cd /root/moult; rm -r .moult .env.local; npm run bootstrap');
    expect(second.match(/^.*(?=: installing)/gm)).toEqual(['Terraform']);

    const runTests = (project: string, selection: string): Promise<string> =>
      root.run(`cd /root/moult; set -a; . ./.env.local; cd packages/${project}
        NO_COLOR=1 npm exec --no -- vitest run --config vitest.int.config.mts ${selection}`);
    // The journal and the lease depend on conditional writes, and the stack has subnet reservations.
    expect(await runTests('aws', 'src/s3/')).toMatch(/Tests +\d+ passed/);
    const stack = `src/provisioned/terraform/terraform.int -t 'the stack of a cluster is created'`;
    expect(await runTests('operator', stack)).toMatch(/Tests +1 passed/);
  },
  testMs,
);

test.each(suites)(
  'in a minimal %s, a user with sudo runs npm run rehearse in a fresh clone, and owns every file afterwards',
  async (suite) => {
    await using root = await createMinimalRoot(suite);
    await root.run(`apt-get update -qq; apt-get install -y -qq sudo
      useradd --create-home tester; chown -R tester /srv/moult.git
      printf 'tester ALL=(ALL) NOPASSWD: ALL\\nDefaults logfile=/var/log/sudo, loglinelen=0\\n' >/etc/sudoers.d/tester`);
    const secret = randomUUID();
    // An ordinary user's PATH has no sbin folder.
    const user = `export AWS_SECRET_ACCESS_KEY=${secret} HOME=/home/tester PATH=/usr/local/bin:/usr/bin:/bin
      as_user() { setpriv --reuid tester --regid tester --init-groups "$@"; }; cd`;
    await root.run(`${user}; as_user git clone --quiet /srv/moult.git moult`);

    // `script` provides the terminal, and the input accepts the offer of sudo.
    const rehearse = `as_user script --quiet --return --command 'npm run rehearse -- --seed 4711' /dev/null`;
    const output = await root.run(`${user}; cd moult; ${rehearse}`, 'y\n');
    expect(output).toContain('AWS_SECRET_ACCESS_KEY');
    expect(output).not.toContain(secret);
    expect(JSON.parse(await root.run('cat /home/tester/moult/.moult/reports/*/report.json'))).toMatchObject({
      verdict: { kind: 'passed' },
      environment: { seed: 4711 },
    });
    expect(await root.run('find /home/tester ! -user tester')).toBe('');
    const log = await root.run('cat /var/log/sudo');
    expect(log).toContain('--seed 4711');
    expect(log).not.toContain(secret);
  },
  testMs,
);

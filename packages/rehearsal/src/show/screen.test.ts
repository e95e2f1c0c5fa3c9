import { expect, test } from 'vitest';
import { Screen, type Terminal } from './screen.js';

/** A screen with a fake clock, and its recorded output. */
function screenOn(terminal: Partial<Terminal>, quiet = false, verbose = true) {
  const written: string[] = [];
  const logged: string[] = [];
  let now = 0;
  const timers = new Set<{ readonly ms: number; readonly run: () => void }>();
  const screen = new Screen(
    { ...terminal, write: (text: string) => written.push(text) },
    {
      quiet,
      verbose,
      log: (line) => logged.push(`${line}\n`),
      now: () => now,
      every: (ms, run) => {
        const timer = { ms, run };
        timers.add(timer);
        return () => timers.delete(timer);
      },
    },
  );
  const pass = (ms: number): void => {
    for (const end = now + ms; now < end;) {
      now += 250;
      for (const timer of timers) if (now % timer.ms === 0) timer.run();
    }
  };
  return { screen, written, logged, pass };
}

const going = { lines: () => ['           kv-1 leader   term 4', '           writes 25/s'] };

test('without a terminal, the status is printed as plain lines every ten seconds while it is watched', () => {
  const { screen, written, pass } = screenOn({});
  screen.phase('upgrade');
  screen.watch(going);
  pass(25_000);
  screen.watch(null);
  pass(20_000);
  expect(written).toEqual([
    '   0.0 s ── upgrade\n',
    '  10.0 s    kv-1 leader   term 4\n',
    '  10.0 s    writes 25/s\n',
    '  20.0 s    kv-1 leader   term 4\n',
    '  20.0 s    writes 25/s\n',
    // Once the cluster status is no longer displayed, the screen prints a progress line for the phase instead.
    '  30.0 s    ... upgrade (30 s): writes 25/s\n',
  ]);
});

test('a wait is named after five seconds, whatever else is printed meanwhile', () => {
  const { screen, written, pass } = screenOn({});
  screen.phase('bake');
  const wait = screen.waits.begin('image v1: boot');
  wait.know('i-1 is pending: the base is being made');
  pass(3_000);
  screen.say('image v2: done');
  pass(4_000);
  wait[Symbol.dispose]();
  pass(4_000);
  // While a wait is reported, and right after it, the phase prints no progress line that repeats the finished step.
  expect(written).toEqual([
    '   0.0 s ── bake\n',
    '   3.0 s    image v2: done\n',
    '   5.0 s    ... image v1: boot (5 s): i-1 is pending: the base is being made\n',
  ]);
});

test('a silent phase is reported with its last line', () => {
  const { screen, written, pass } = screenOn({});
  screen.phase('create');
  pass(2_000);
  screen.say('terraform: planning');
  pass(38_000);
  expect(written.slice(2)).toEqual([
    '   7.0 s    ... create (7 s): terraform: planning\n',
    '  37.0 s    ... create (37 s): terraform: planning\n',
  ]);
});

test('on a terminal, a wait is shown below the phase with its duration', () => {
  const { screen, written, pass } = screenOn({ isTTY: true, columns: 80 });
  screen.phase('bake');
  screen.waits.begin('image v1: boot').know('i-1 is pending');
  pass(2_000);
  expect(written.slice(-2)).toEqual([
    '   2.0 s ▶ bake (2 s)\n',
    '           image v1: boot (2 s): i-1 is pending\n',
  ]);
});

test('on a terminal, the status is redrawn below the phase, cut to the width, and finally erased', () => {
  const { screen, written, pass } = screenOn({ isTTY: true, columns: 24 });
  screen.phase('upgrade');
  screen.watch(going);
  const before = written.length;
  pass(250);
  expect(written.slice(before)).toEqual([
    '\u001B[3A\u001B[0J',
    '   0.3 s ▶ upgrade (0 s\n',
    '           kv-1 leader \n',
    '           writes 25/s\n',
  ]);
  screen[Symbol.dispose]();
  expect(written.at(-1)).toBe('\u001B[3A\u001B[0J');
});

test('a quiet screen prints nothing and still times each phase', () => {
  const { screen, written, pass } = screenOn({}, true);
  screen.phase('create');
  screen.watch(going);
  pass(12_000);
  screen.phase('upgrade');
  pass(1_000);
  screen[Symbol.dispose]();
  expect(written).toEqual([]);
  expect(screen.phases()).toEqual([
    { name: 'create', ms: 12_000 },
    { name: 'upgrade', ms: 1_000 },
  ]);
});

test('a phase is identified by its part, whatever its name', () => {
  const { screen } = screenOn({});
  screen.phase('create');
  screen.phase('bad-image to infra-v2', 'upgrade');
  expect(screen.phases().map(({ part }) => part)).toEqual([undefined, 'upgrade']);
});

test('an announcement is printed by a quiet screen too, and stays on a terminal', () => {
  const quiet = screenOn({}, true);
  quiet.screen.announce('export X=1');
  expect(quiet.written).toEqual(['export X=1\n']);

  const { screen, written } = screenOn({ isTTY: true, columns: 80 });
  screen.phase('kept for inspection');
  screen.announce('Ctrl-C ends it');
  // The phase line is erased before the announcement and redrawn below it, until the screen is disposed.
  expect(written.slice(-3)).toEqual([
    '\u001B[1A\u001B[0J',
    'Ctrl-C ends it\n',
    '   0.0 s ▶ kept for inspection (0 s)\n',
  ]);
  screen[Symbol.dispose]();
  screen.announce('over');
  expect(written.slice(-2)).toEqual(['\u001B[1A\u001B[0J', 'over\n']);
});

test('an instance’s multi-line output is drawn as one line, so that the right number of lines is erased', () => {
  const { screen, written } = screenOn({ isTTY: true });
  screen.say('it said \u001b[2Jone\ntwo');
  expect(written.at(-1)).toMatch(/ it said one two\n$/);
  screen.watch({ lines: () => ['kv-1 \u001b[31mbad\nworse'] });
  expect(written.at(-1)).toBe('kv-1 bad worse\n');
  screen[Symbol.dispose]();
  expect(written.at(-1)).toBe('\u001B[1A\u001B[0J');
});

function narrate({ screen, pass }: ReturnType<typeof screenOn>): void {
  screen.phase('upgrade');
  screen.watch(going);
  screen.detail('kv-1 launch');
  screen.summarize('kv-1 is back');
  screen.say('kv-2 loses its machine');
  pass(31_000);
}

test('the short output has phases, summaries and one line after a long silence', () => {
  const short = screenOn({}, false, false);
  narrate(short);
  expect(short.written).toEqual([
    '   0.0 s ── upgrade\n',
    '   0.0 s    kv-1 is back\n',
    '   0.0 s    kv-2 loses its machine\n',
    '  30.0 s    ... upgrade (30 s)\n',
  ]);
});

test.each([
  ['short', {}, false],
  ['quiet', {}, true],
  ['on a terminal', { isTTY: true }, false],
])('the log has the verbose lines when the output is %s', (_, terminal, quiet) => {
  const [verbose, other] = [screenOn({}), screenOn(terminal, quiet, false)];
  narrate(verbose);
  narrate(other);
  expect(verbose.written).toContain('   0.0 s    kv-1 launch\n');
  expect(verbose.written.join('')).not.toContain('is back');
  expect(other.logged).toEqual(verbose.written);
});

test('on a terminal the short output shows the latest detail in place', () => {
  const { screen, written, pass } = screenOn({ isTTY: true }, false, false);
  screen.phase('create');
  screen.detail('terraform: planning');
  pass(250);
  expect(written.slice(-2)).toEqual(['   0.3 s ▶ create (0 s)\n', '           terraform: planning\n']);
});

import { beforeAll, describe, expect, test } from 'vitest';
import { reportOf, type ReportParts } from '../build/report-of.js';
import { exampleParts } from '../test-support/example.js';
import { headlineOf } from '../headline.js';
import { html } from '../markup.js';
import { runReportSchema } from '../model/report.js';
import { renderHtml } from './render-html.js';
import { duration, describeOrigin, percent, sinceStart } from '../words.js';

let parts: ReportParts;
let page: string;

beforeAll(async () => {
  parts = await exampleParts();
  page = renderHtml(reportOf(parts));
});

describe('the page', () => {
  test('is the same for the same report, byte by byte', () => {
    expect(renderHtml(reportOf(parts))).toBe(page);
  });

  test('names no replicas, voters or terms for a live run without a leader', () => {
    const report = reportOf(parts);
    const moves = report.plan.moves.map((move) => ({ ...move, place: 'replica' as const }));
    expect(renderHtml({ ...report, quorum: null, plan: { ...report.plan, moves } })).not.toMatch(
      /replica|Not a voter for|New terms/,
    );
  });

  test('starts with the verdict', () => {
    const text = page.slice(page.indexOf('<body>'));
    expect(text.indexOf('<h1>')).toBeLessThan(text.indexOf('<dl'));
    expect(page).toContain(`<title>Passed: ${headlineOf(reportOf(parts)).versions}</title>`);
  });

  test('lists the undecided checks of a passed run, and shows its longest write pause as neutral', () => {
    const { traffic } = parts;
    if (traffic === null) throw new Error('the example has traffic');
    const evidence = 'this host was too busy to judge the outage: 6.2 s without an acknowledged write';
    const speed = [{ name: 'the outage was short', held: 'undecided', evidence } as const];
    const slow = { ...traffic, verdict: { kind: 'exceeded' } } as const;
    const text = renderHtml(reportOf({ ...parts, traffic: slow, speed }));
    expect(text).toContain('Passed: ');
    expect(text.replaceAll(/\s+/g, ' ')).toContain(
      'No check failed. Not judged:</p> <ul class="causes"> <li>This host was too busy to judge the outage: 6.2 s',
    );
    expect(text).not.toContain('class="tile bad"');
  });

  test('lists substitutions next to the verdict, also after the report was stored', () => {
    const substitutions = ['The default Debian image ran instead of the base image <ours>.'];
    const report = reportOf({ ...parts, environment: { ...parts.environment, substitutions } });
    const [banner] = renderHtml(runReportSchema.parse(JSON.parse(JSON.stringify(report)))).split('</header>');
    expect(banner).toMatch(/differed from the definition[^]*base image &lt;ours&gt;/);
    expect(page).not.toContain('differed from the definition');
  });

  test('has no script and names no other file', () => {
    expect(page).not.toMatch(/<script|<link|<img|<iframe|\bon\w+="|@import|url\(|\bsrc=/);
    expect(page).not.toMatch(/https?:/);
  });

  test('escapes all external text', () => {
    const evil = '<script>alert("x")</script>\u001b[31m';
    const checks = [{ name: evil, held: 'no', evidence: evil } as const];
    const faults = [{ at: parts.entries[4]?.at ?? 0, node: evil, says: evil }];
    const environment = { ...parts.environment, command: evil, name: evil, machine: evil };
    const poisoned = renderHtml(reportOf({ ...parts, run: evil, checks, faults, environment }));
    expect(poisoned).not.toContain('<script');
    expect(poisoned).not.toContain('\u001b');
    expect(poisoned).toContain('&lt;script&gt;alert(&quot;x&quot;)&lt;/script&gt;');
  });

  test('has a text alternative for the chart', () => {
    const [, text = ''] = /<desc id="chart-text">\s*([^<]*)<\/desc>/.exec(page) ?? [];
    expect(text).toContain('kv-1: 0:00.3 to 0:10.1.');
    expect(text).toContain('1 change of leader, 1 new term. Moult took down at most 1 of 3 voters at once.');
    expect(text).toContain('The longest time without an acknowledged write was 1.0 s');
  });

  test('draws only notable write pauses, not a short one beside a long one', () => {
    const { traffic } = parts;
    if (traffic === null) throw new Error('the example has traffic');
    const gap = (from: number, ms: number): (typeof traffic.gaps)[number] => ({
      from,
      to: from + ms,
      ms,
      during: [],
    });
    const drawn = (...gaps: readonly number[]): number => {
      const seen = { ...traffic, gaps: gaps.map((ms, index) => gap(traffic.from + index * 2_000, ms)) };
      return (
        renderHtml(reportOf({ ...parts, traffic: seen })).split('<title>No acknowledged write for').length - 1
      );
    };
    expect(drawn(900, 400, 200, 150)).toBe(2);
    expect(drawn(200, 150)).toBe(2);
    // A write pause shorter than four write intervals is not drawn.
    expect(drawn(4 * traffic.everyMs - 1)).toBe(0);
  });

  test('names the image version that each piece of software is in', () => {
    const { to } = parts.images;
    const sources = [{ name: 'kv', version: '2', sha256: '0'.repeat(64), from: 'archive' }];
    const made = renderHtml(reportOf({ ...parts, images: { from: null, to: { ...to, sources } } }));
    expect(made).toContain(`<td class="text">${to.name} ${to.version}</td>`);
  });

  test('gives every table a caption and headers for its rows and columns', () => {
    const tables = page.split('<table>').slice(1);
    expect(tables.length).toBeGreaterThan(10);
    for (const one of tables)
      expect(one).toMatch(/<caption>[^<]+<\/caption>[^]*<th scope="col"[^]*<th scope="row">/);
  });

  test('has no duplicate ids', () => {
    const ids = [...page.matchAll(/ id="([^"]+)"/g)].map(([, id]) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });

  test('renders a run without traffic, samples, nodes or entries', () => {
    const bare = {
      ...parts,
      entries: [],
      nodes: [],
      traffic: null,
      quorum: null,
      checks: [],
      terraform: null,
    };
    const shown = renderHtml(reportOf(bare));
    expect(shown).toContain('No verdict');
    expect(shown).toContain('No run was started.');
    expect(shown).not.toMatch(/NaN|undefined|Infinity/);
  });

  test('explains extra terms without marking them as a failure', () => {
    const report = reportOf(parts);
    const nodes = report.nodes.map((node) => ({ ...node, termIncrements: 1 }));
    const extra = renderHtml({ ...report, nodes });
    expect(page).not.toContain('There were more terms');
    expect(extra).toContain('There were more terms');
    expect(extra).not.toContain('class="held no"');
  });

  test('accounts for every write that was sent, and its only percentage follows from the table', () => {
    if (parts.traffic === null) throw new Error('the example has traffic');
    const writes = { sent: 3_268, acknowledged: 2_957, failed: 100, unknown: 75 };
    const traffic = { ...parts.traffic, due: 3_268, writes, refused: 136, successRatio: 0.9441 };
    const text = renderHtml(reportOf({ ...parts, traffic }))
      .replaceAll(/<[^>]+>/g, ' ')
      .replaceAll(/\s+/g, ' ');
    expect(text).toContain('Acknowledged writes lost 0 of 2,957');
    expect(text).toContain('All writes 3,268 2,957 136 100 75');
    expect(text).toContain('3,093 of 3,268 writes (94.64 %)');
    expect(text.match(/\d\.\d\d %/g)).toHaveLength(1);
  });

  test('labels no segment that is too flat for its text', () => {
    const labelled = [...page.matchAll(/<g class="span (?:(?!<\/g)[^])*?height="([\d.]+)" \/><text/g)];
    expect(labelled.length).toBeGreaterThan(5);
    expect(labelled.map(([, height]) => Number(height)).filter((height) => height < 11)).toEqual([]);
  });

  test('shows during which node’s replacement the leader changed', () => {
    const nodes = page.slice(page.indexOf('Every node, before and after'));
    const last = [...nodes.matchAll(/<td class="figure">(\d+)<\/td>\s*<\/tr>/g)].map(([, count]) => count);
    expect(last.slice(0, 3)).toEqual(['0', '0', '1']);
  });

  test('never shows an invalid number', () => {
    expect(page).not.toMatch(/NaN|undefined|Infinity|\[object/);
  });

  test('of a halted run shows the evidence, what is safe and the next steps beside the verdict', async () => {
    const halted = renderHtml(reportOf(await exampleParts({ image: 'bad' })));
    const banner = halted.slice(halted.indexOf('<header'), halted.indexOf('</header>'));
    expect(banner).toContain('✗');
    for (const part of ['Evidence', 'What is still safe', 'Next steps', '<code>abort</code>'])
      expect(banner).toContain(part);
  });

  // Most of this test's time goes into simulating fifty nodes, not into rendering.
  test('of an hour with fifty nodes stays a readable size', { timeout: 30_000 }, async () => {
    const large = renderHtml(reportOf(await exampleParts({ nodes: 51 })));
    expect(large.length).toBeLessThan(5_000_000);
  });
});

test('a template escapes text and keeps markup', () => {
  expect(html`<p title="${'"'}">${['<', html`<b>${1}</b>`, null]}</p>`.markup).toBe(
    '<p title="&quot;">&lt;<b>1</b></p>',
  );
});

test.each([
  [0, '0 s'],
  [0.4, '0.4 ms'],
  [42, '42 ms'],
  [850, '0.85 s'],
  [4_500, '4.5 s'],
  [59_600, '1 min'],
  [200_000, '3 min 20 s'],
  [3_900_000, '1 h 5 min'],
])('%d ms are formatted as %s', (ms, text) => {
  expect(duration(ms)).toBe(text);
});

test('a share is never rounded up to 100 %', () => {
  expect([0.99999, 1, 0].map(percent)).toEqual(['99.99 %', '100 %', '0.00 %']);
});

test('rounding never gives 60 seconds within a minute', () => {
  const report = { window: { from: 0, to: 100_000 } };
  expect([59_940, 59_960, 65_300].map((at) => sinceStart(report, at))).toEqual([
    '0:59.9',
    '1:00.0',
    '1:05.3',
  ]);
});

test('a source kind is described in words, and any other origin is unchanged', () => {
  expect(['debian', 'url', 'kv_1.0.4_amd64.deb'].map(describeOrigin)).toEqual([
    'a package of Debian',
    'the URL in the definition',
    'kv_1.0.4_amd64.deb',
  ]);
});

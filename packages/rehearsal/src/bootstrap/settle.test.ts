import { describe, expect, test } from 'vitest';
import type { Found, Probe } from './probe.js';
import { missingText, summary } from './render.js';
import { settleAll } from './settle.js';
import { machine } from './test-support/machine.js';

const found: Found = { kind: 'found', name: 'there', detail: '1.0' };
const absent: Probe = { kind: 'missing', name: 'absent', reason: 'it is not here.', next: 'get it' };
const optional: Probe = { kind: 'optional', name: 'wanted', without: 'one thing less' };

/** An installable prerequisite that records its installation. */
function installable(calls: string[], name: string, install = () => Promise.resolve(found)): Probe {
  return {
    kind: 'installable',
    name,
    what: `a ${name}`,
    install: () => {
      calls.push(name);
      return install();
    },
  };
}

async function settled(...probes: readonly Probe[]) {
  let said = '';
  const probers = probes.map((probe) => () => Promise.resolve(probe));
  const result = await settleAll(machine(), probers, (text) => (said += text));
  if (result.kind === 'refused') return { answer: undefined, said: said + missingText(result.missing) };
  return { answer: result.settled, said };
}

describe('bootstrap’s handling of probe results', () => {
  // Bootstrap must install nothing until it has found that every prerequisite is present or installable.
  test.each(['before', 'after'])(
    'nothing is installed while anything is missing, whether it is probed %s',
    async (where) => {
      const calls: string[] = [];
      const one = installable(calls, 'engine');
      const { answer, said } = await settled(...(where === 'before' ? [absent, one] : [one, absent]));
      expect(calls).toEqual([]);
      expect(answer).toBeUndefined();
      expect(said).toBe('bootstrap: absent: it is not here.\n  next: get it\n');
    },
  );

  test('absent prerequisites are announced and installed one after the other', async () => {
    const calls: string[] = [];
    const { answer, said } = await settled(installable(calls, 'engine'), found, installable(calls, 'tool'));
    expect(calls).toEqual(['engine', 'tool']);
    expect(answer).toEqual([found, found, found]);
    expect(said).toBe('engine: installing a engine …\ntool: installing a tool …\n');
  });

  test('a failed installation is reported with its reason, and no later one starts', async () => {
    const calls: string[] = [];
    const failing = installable(calls, 'engine', () => Promise.reject(new Error('no route')));
    const { answer, said } = await settled(failing, installable(calls, 'tool'));
    expect(calls).toEqual(['engine']);
    expect(answer).toBeUndefined();
    expect(said).toContain('bootstrap: engine: no route\n  next: ');
  });

  test('an absent optional prerequisite does not stop bootstrap, and the summary explains it', async () => {
    const calls: string[] = [];
    const { answer } = await settled(optional, installable(calls, 'engine'));
    expect(calls).toEqual(['engine']);
    expect(summary(answer ?? [])).toBe('  wanted  absent: one thing less\n  there   1.0\n');
  });
});

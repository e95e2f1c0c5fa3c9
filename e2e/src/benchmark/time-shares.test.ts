import { expect, test } from 'vitest';
import { classifyProcess, splitTime } from './time-shares.js';

test('two busy cores share an interval, and the rest of a quiet one is waiting', () => {
  const shares = splitTime([
    { wallMs: 100, cpuMs: { Terraform: 150, moto: 50, Moult: 0, machines: 0 } },
    { wallMs: 100, cpuMs: { Terraform: 0, moto: 0, Moult: 20, machines: 10 } },
  ]);
  expect(shares).toEqual({ Terraform: 75, moto: 25, Moult: 20, machines: 10, waiting: 70 });
});

test('the provider counts as Terraform, although the kernel truncates its name', () => {
  const names = ['terraform-provi', 'moto_server', 'node', 'iptables'];
  expect(names.map(classifyProcess)).toEqual(['Terraform', 'moto', 'Moult', 'machines']);
});

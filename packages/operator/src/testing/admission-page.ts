import { admissionTable, operationKinds } from '../state/admit.js';
import type { OperationCommand } from '../state/operation.js';

const commands: Readonly<Record<OperationCommand, string>> = {
  read: '`status`, `logs`, `ssh` and other reads',
  plan: '`plan`',
  create: '`repair`, or `apply` that creates',
  replace: '`replace`',
  'repair-auto': '`repair --auto`',
  upgrade: '`apply` that upgrades',
  resize: '`apply` that resizes',
  'grow-volumes': '`apply` of a larger `volume.sizeGiB` during a run',
  settings: 'restarts for `clusterSettings`',
  restart: '`restart`',
  rollback: '`rollback`',
  pause: '`pause`',
  resume: '`resume`',
  abort: '`abort`',
  'abandon-run': '`abort` of a run beside a restore',
  finalize: '`finalize`',
  switchover: '`switchover`',
  backup: '`backup`, `backup delete`',
  restore: '`restore`',
  'abandon-restore': '`restore --abandon`',
  rotate: '`renew-certificates`',
  'replace-expired': '`renew-certificates` after the expiry',
  'rotate-passwords': '`renew-certificates --passwords`',
  'reset-logins': '`renew-certificates --reset-logins`',
  'grant-access': '`access issue`, `access end`',
  'enable-access': '`access enable`',
  destroy: '`destroy`',
  'delete-data': '`destroy --delete-data`',
  'move-data': '`adopt --move-data`',
  release: '`cluster release`',
};

const words = { allowed: 'yes', resumes: 'resumes', refused: 'no' } as const;

/** The admission table in Markdown, followed by its conditions as numbered notes. */
export function formatAdmissionTable(): string {
  const notes: string[] = [];
  const rows = Object.entries(commands).map(([command, title]) => [
    title,
    ...admissionTable[command as OperationCommand].map((rule) => {
      if (typeof rule === 'string') return words[rule];
      if (!notes.includes(rule.says)) notes.push(rule.says);
      return `(${String(notes.indexOf(rule.says) + 1)})`;
    }),
  ]);
  const head = ['command', ...operationKinds.map((kind) => `\`${kind}\``)];
  return [
    ...[head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`),
    '',
    ...notes.map((note, at) => `${String(at + 1)}. ${note}`),
  ].join('\n');
}

import { judgeBackupTime, judgeRotation } from './checks.js';
import { type DrillParts, type Stage, writer } from './stage.js';

/** One step of the recovery drill. */
export interface Step {
  readonly name: string;
  /** Says which capability the service lacks for this step; null if it lacks none. */
  readonly findObstacle?: (service: DrillParts['service']) => string | null;
  /** Set if most members are out in this step, so that its write pause has no limit. */
  readonly stopsWrites?: true;
  readonly play: (stage: Stage) => Promise<void>;
}

/** The applications whose logins are revoked and issued after the backup. */
const [leaver, joiner] = ['leaver', 'joiner'];

/** The requests that a member misses before a second one fails, and that are in the page cache of the second. */
const missedWrites = 25;

/** The requests before the first check. */
const firstWrites = 25;

const findLoginObstacle: Step['findObstacle'] = ({ access }) =>
  access?.logins === 'shared' ? 'all applications share one login' : null;

const findBackupObstacle: Step['findObstacle'] = ({ backup }) =>
  backup === undefined ? 'the service has no backups' : null;

/** The steps of the recovery drill, in order. Each begins with a healthy cluster. */
export const story: readonly Step[] = [
  { name: 'start the application', play: startApplication },
  { name: 'terminate an instance', play: terminateInstance },
  { name: 'cut the power while a member is out', stopsWrites: true, play: failTwice },
  {
    name: "damage one member's data",
    findObstacle: ({ rebuild }) => (rebuild === undefined ? 'the service cannot rebuild a member' : null),
    play: damageMember,
  },
  {
    name: 'rotate the certificates',
    findObstacle: ({ rotations }) => (rotations === undefined ? 'the cluster has no certificates' : null),
    play: rotateCertificates,
  },
  {
    name: 'rotate the passwords',
    findObstacle: ({ provisioning, access }) =>
      (provisioning?.passwords ?? access?.renewPasswords) === undefined
        ? 'the service has no passwords that Moult rotates'
        : null,
    play: (stage) => rotateSecrets(stage, '--passwords'),
  },
  { name: 'take a backup', findObstacle: findBackupObstacle, play: takeBackup },
  { name: 'revoke one login, and issue another', findObstacle: findLoginObstacle, play: changeLogins },
  {
    name: "damage every member's data, and restore",
    findObstacle: findBackupObstacle,
    stopsWrites: true,
    play: restoreBackup,
  },
];

async function startApplication(stage: Stage): Promise<void> {
  await stage.logins.issue(writer);
  if (findLoginObstacle?.(stage.parts.service) === null) await stage.logins.issue(leaver);
  stage.note(`logins are issued for ${stage.logins.applications.join(' and ')}`);
  await stage.startApplication();
  await stage.awaitWrites(firstWrites);
  await stage.recover();
}

/** The leader comes first, because its loss is the worst. */
async function orderNodes({ parts: { nodes, faults } }: Stage): Promise<readonly string[]> {
  const leader = await faults.findLeader();
  return nodes.toSorted((a, b) => Number(b === leader) - Number(a === leader));
}

async function terminateInstance(stage: Stage): Promise<void> {
  const [node = ''] = await orderNodes(stage);
  stage.note(`the instance of ${node} is terminated`);
  await stage.parts.faults.terminate(node);
  await stage.recover();
}

async function failTwice(stage: Stage): Promise<void> {
  const [second = '', first = ''] = await orderNodes(stage);
  stage.note(`the instance of ${first} is terminated`);
  await stage.parts.faults.terminate(first);
  await stage.awaitWrites(missedWrites);
  stage.note(`the instance of ${second} loses power`);
  await stage.parts.faults.cutPower(second);
  await stage.recover();
}

async function damageMember(stage: Stage): Promise<void> {
  const { nodes, seed, faults } = stage.parts;
  const node = nodes[seed % nodes.length] ?? '';
  stage.note(`the data of ${node} is damaged`);
  await faults.damageData([node]);
  await stage.recover();
}

async function rotateCertificates(stage: Stage): Promise<void> {
  const earlier = stage.logins.requireFiles(writer);
  await rotateSecrets(stage);
  const check = await stage.logins.checkOldAuthority(writer, earlier);
  if (check !== null) stage.record(check);
}

/** `status` logs in with the stored secrets, so its health shows that the members accept the new ones. */
async function rotateSecrets(stage: Stage, option?: string): Promise<void> {
  const { readSecrets } = stage.parts.operator;
  const before = await readSecrets();
  await stage.complete('renew-certificates', option);
  stage.record(judgeRotation(before, await readSecrets()));
}

async function takeBackup(stage: Stage): Promise<void> {
  const began = stage.parts.clock.now();
  await stage.complete('backup');
  const backups = await stage.parts.operator.listBackups();
  stage.backup = backups.toSorted((a, b) => a.at.localeCompare(b.at)).at(-1) ?? null;
  stage.record(judgeBackupTime(stage.backup?.at, began));
}

async function changeLogins(stage: Stage): Promise<void> {
  stage.note(`${joiner} gets a login`);
  await stage.logins.issue(joiner);
  stage.logins.noteRevoked(leaver);
  await stage.complete('access', `end ${leaver}`);
}

async function restoreBackup(stage: Stage): Promise<void> {
  const { nodes, faults } = stage.parts;
  stage.note('the data of every member is damaged');
  await faults.damageData(nodes);
  await stage.recover();
  stage.requireSuccess(
    'the restore of the backup',
    ({ command, args }) => command === 'restore' && !args.includes('--from-survivor'),
  );
}

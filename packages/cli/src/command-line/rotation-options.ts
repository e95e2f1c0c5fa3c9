import { Option } from 'commander';
import { addNames } from './name-list.js';

/** The options that only `renew-certificates` has. */
export const rotationOptions: readonly Option[] = [
  new Option('--undo', 'roll back an unfinished rotation'),
  new Option('--reread', 'only replace every node, so that it loads the stored secrets'),
  new Option('--rpc-tls', 'only enable TLS for RPC; replaces every node twice'),
  new Option('--authority', 'rotate the certificate authority (CA), if the service rotates it separately'),
  new Option('--mesh-ca', 'only rotate the CA of the service mesh, which certifies client agents'),
  new Option('--applications-ready', 'confirm that all applications have the new files, and continue'),
  new Option('--remove-agents <names>', 'first remove these dead agents, separated by commas').argParser(
    addNames,
  ),
  new Option('--passwords', 'rotate only the passwords of the users that Moult created'),
  new Option('--reset-logins', 'only make the members accept the stored passwords and tokens again'),
];

import { childEnvironment } from '@moult/operator/internal';
import { execa } from 'execa';

/** Opens a file or URL in the default browser. Does nothing without a desktop. */
export async function openInBrowser(page: string): Promise<void> {
  const opener = process.platform === 'darwin' ? 'open' : 'xdg-open';
  const env = childEnvironment('desktop', process.env);
  // A separate process group keeps Ctrl-C from reaching the browser.
  const apart = { detached: true, cleanup: false } as const;
  await execa(opener, [page], { reject: false, stdio: 'ignore', env, extendEnv: false, ...apart });
}

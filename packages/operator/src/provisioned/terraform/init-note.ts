import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Beside what `terraform init` makes, so that it is removed with it. */
const noteFile = '.terraform/moult-init';

/** What `terraform init` leaves: which providers it chose, and the backend with its settings. */
const made = ['.terraform.lock.hcl', '.terraform/terraform.tfstate'];

/**
 * What a folder was initialised with. To do it again takes Terraform seconds, in which it reads the whole provider. `told`: everything that
 * `init` depends on beside the folder.
 */
export class InitNote {
  readonly #folder: string;
  readonly #told: readonly string[];

  constructor(folder: string, told: readonly string[]) {
    this.#folder = folder;
    this.#told = told;
  }

  /** Whether `init` would do again what it has done. */
  async isCurrent(): Promise<boolean> {
    const noted = await this.#read(noteFile);
    return noted !== null && noted === (await this.#digest());
  }

  /** Notes that it was initialised now. */
  async write(): Promise<void> {
    const digest = await this.#digest();
    if (digest !== null) await writeFile(join(this.#folder, noteFile), digest);
  }

  /** Null where something is missing, and `init` is needed in any case. */
  async #digest(): Promise<string | null> {
    const [configuration, ...files] = await Promise.all(
      ['cdk.tf.json', ...made].map(async (name) => this.#read(name)),
    );
    if (configuration == null || files.includes(null)) return null;
    // Backend and providers; everything else changes from plan to plan.
    const { terraform } = JSON.parse(configuration) as { readonly terraform?: unknown };
    const parts = JSON.stringify([terraform, this.#told, files]);
    return createHash('sha256').update(parts).digest('hex');
  }

  #read(name: string): Promise<string | null> {
    return readFile(join(this.#folder, name), 'utf8').catch(() => null);
  }
}

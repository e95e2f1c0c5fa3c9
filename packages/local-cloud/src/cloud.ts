import { firstBaseImageId } from './base-image.js';
import type { Context } from './context.js';
import type { DamagedImage } from './image-store/folder.js';
import type { CallLog, CallQuery, CallRecord } from './endpoint/calls.js';
import type { Faults } from './faults/faults.js';
import type { AccessKey, KeyRing, TemporaryCredentials } from './endpoint/keys.js';
import type { Endpoint } from './endpoint/server.js';
import { applyLink, effectiveLink } from './operator-link.js';
import type { OperatorLink } from './link/relay.js';
import { listMachines, type MachineSummary } from './machine-list.js';
import type { MachineFaults } from './machine-faults/machine-faults.js';
import type { BackgroundFailure } from './model/background.js';
import { settle, type Settings, type StartOptions } from './options.js';
import { routeMetric } from './machines/names.js';
import type { Software } from './machines/port.js';
import { callLogPath, startCloud, type CloudParts } from './start-cloud.js';
import { Teardown } from './teardown.js';

/** A running local cloud: an EC2 endpoint on loopback whose instances are containers. */
export class LocalCloud implements AsyncDisposable {
  readonly endpoint: string;
  /** An API endpoint that bypasses the operator's link, for a test's own calls. */
  readonly directEndpoint: string;
  readonly region: string;
  readonly accountId: string;
  readonly cloudId: string;
  /** The random seed. Pass it to another cloud to reproduce this run's delays. */
  readonly seed: number;
  readonly credentials: AccessKey;
  /** The id of the default Debian 12 base image; '' if the cloud was started without one. */
  readonly baseImageId: string;
  /** The path of the call log, with one JSON line per API call. It is removed with the cloud. */
  readonly callLogPath: string;
  /** The metric of the blackhole routes that keep this cloud's traffic on the host. It identifies them, since routes have no labels. */
  readonly routeMetric: number;
  /** The images that could not be loaded from the image store, each with the reason. */
  readonly damagedImages: readonly DamagedImage[];
  /** The software that this cloud runs on: the container engine and moto. */
  readonly software: readonly Software[];
  readonly #context: Context;
  readonly #listener: Endpoint;
  #settings: Settings;
  readonly #keys: KeyRing;
  readonly #log: CallLog;
  readonly #teardown: Teardown;
  readonly #machineFaults: MachineFaults;

  private constructor(settings: Settings, parts: CloudParts) {
    this.endpoint = parts.endpoint.url;
    this.directEndpoint = `http://127.0.0.1:${parts.endpoint.directPort}`;
    this.#listener = parts.endpoint;
    this.#settings = settings;
    this.region = settings.region;
    this.accountId = settings.accountId;
    this.cloudId = settings.cloudId;
    this.seed = settings.seed;
    this.credentials = parts.credentials;
    this.baseImageId = settings.baseImage === false ? '' : firstBaseImageId(settings.baseImages);
    this.callLogPath = callLogPath(settings);
    this.routeMetric = routeMetric(settings.cloudId);
    this.damagedImages = parts.damagedImages;
    this.software = parts.software;
    this.#context = parts.context;
    this.#keys = parts.keys;
    this.#machineFaults = parts.machineFaults;
    this.#log = parts.log;
    this.#teardown = parts.teardown;
  }

  /** Starts a cloud, which `await using` stops again. Throws a descriptive error if a requirement is missing. */
  static async start(options: StartOptions = {}): Promise<LocalCloud> {
    const settings = settle(options);
    const teardown = new Teardown();
    try {
      return new LocalCloud(settings, await startCloud(settings, options, teardown));
    } catch (cause) {
      await teardown.run();
      throw cause;
    }
  }

  /** Issues credentials that expire after the given number of seconds. EC2, S3 and SSM then refuse them, each with its own error. */
  temporaryCredentials({ seconds }: { readonly seconds: number }): TemporaryCredentials {
    return this.#keys.issueSession(this.#context.clock.now() + seconds * 1000);
  }

  /** Issues a permanent key whose calls are logged under this principal. Like every key, it may do everything. */
  issueKey(principal: string): AccessKey {
    return this.#keys.issue(principal);
  }

  /** Turns {@link StartOptions.strict} on or off; `volumes` turns on only its random bytes. Existing volumes and machines stay as they are. */
  setStrict(mode: boolean | 'volumes'): void {
    const strict = mode === true;
    Object.assign(this.#context.mode, { strict, randomBlocks: mode !== false });
    this.#context.work.queue('link', 'change the link', () => this.#changeLink({ strict }));
  }

  /** Changes {@link StartOptions.operatorLink}; undefined restores its default. Open connections stay as they are. */
  async setOperatorLink(link: OperatorLink | undefined): Promise<void> {
    await this.#changeLink({ operatorLink: link && settle({ operatorLink: link }).operatorLink });
  }

  async #changeLink(change: Partial<Settings>): Promise<void> {
    const before = effectiveLink(this.#settings);
    this.#settings = { ...this.#settings, ...change };
    const link = effectiveLink(this.#settings);
    if (link !== before) await applyLink({ endpoint: this.#listener, host: this.#context.host }, link);
  }

  /** Issues a token for STS's AssumeRoleWithWebIdentity that expires after the given number of seconds. Other tokens are refused. */
  webIdentityToken({ seconds }: { readonly seconds: number }): string {
    return this.#keys.issueWebIdentity(this.#context.clock.now() + seconds * 1000);
  }

  /** The environment variables that point AWS clients at this cloud. */
  get env(): Record<string, string> {
    return {
      AWS_ENDPOINT_URL: this.endpoint,
      AWS_ACCESS_KEY_ID: this.credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: this.credentials.secretAccessKey,
      AWS_REGION: this.region,
      AWS_DEFAULT_REGION: this.region,
    };
  }

  /** Whether security groups filter traffic on this host. It is tested at startup with real firewall rules. */
  get enforcesSecurityGroups(): boolean {
    return this.#context.host.enforcement.kind === 'enforced';
  }

  /** The reason why security groups are only recorded; undefined if they are enforced. */
  get whyNotEnforced(): string | undefined {
    const { enforcement } = this.#context.host;
    return enforcement.kind === 'enforced' ? undefined : enforcement.why;
  }

  /** Injects, heals and lists faults of instances, networks and disks. Their effects appear in the events of {@link LocalCloud.faults}. */
  get machineFaults(): Pick<MachineFaults, 'inject' | 'heal' | 'list'> {
    return this.#machineFaults;
  }

  /** The API calls so far, oldest first. */
  calls(query: CallQuery = {}): CallRecord[] {
    return this.#log.list(query);
  }

  /** Lists the instances that are not terminated. Unlike Describe calls, the result is never stale. */
  machines(): MachineSummary[] {
    return listMachines(this.#context.store);
  }

  /**
   * Returns the URL at which a VPC's instances reach this cloud's API, since they cannot use the host's loopback address. Undefined if the
   * machine host does not provide one.
   */
  endpointForMachines(vpcId: string): string | undefined {
    return this.#context.host.networks.endpointForMachines(vpcId);
  }

  /** Adds, removes and lists injected API faults while the cloud runs. */
  get faults(): Pick<Faults, 'add' | 'remove' | 'list' | 'events' | 'forgottenEvents'> {
    return this.#context.faults;
  }

  /** Returns the background operations that failed after their API call had succeeded; empty in a healthy run. */
  failures(): readonly BackgroundFailure[] {
    return this.#context.work.failures;
  }

  /** Waits until all background work started by API calls has finished. */
  async idle(): Promise<void> {
    await this.#context.work.idle();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#teardown.run();
  }
}

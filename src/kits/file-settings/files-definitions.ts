import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';
import { isDeepStrictEqual } from 'node:util';

import type { Principal } from '#kits/auth/principal.js';
import { filesConfig } from '#lib/config/files.config.js';
import { Cipher } from '#lib/encryption/cipher.js';
import { AddressGuard, isForbiddenHost } from '#lib/net/address-guard.js';
import type { FilesSettings, S3Settings } from '#model/subscriptions/batch-settings.js';
import { designFiles, type FilesDefinition, type FilesInput } from './domain/files-definition.js';
import { bucketPathOf, directoryPathOf } from './domain/files-url.js';
import {
  CredentialsMissing,
  DirectoryForbidden,
  FilesAddressForbidden,
  RoleForbidden,
} from './domain/files.errors.js';
import { bucketUrlOf, credentialsIn, type S3Credentials } from './domain/s3-definition.js';

/** The key that makes a request. */
export type Caller = Pick<Principal, 'tenant' | 'scopes'>;

/**
 * Turns the field `files` of a subscription or job into stored settings: checks it, and encrypts
 * the credentials for the owner's uid.
 */
@Injectable()
export class FilesDefinitions {
  private readonly guard: AddressGuard;

  constructor(
    @Inject(filesConfig.KEY) private readonly allowed: ConfigType<typeof filesConfig>,
    private readonly cipher: Cipher,
  ) {
    this.guard = new AddressGuard(allowed.allowCidrs);
  }

  /** The settings of a new owner. @throws the errors of `revise` and `requirePermitted` */
  async create(uid: string, input: FilesInput, caller: Caller): Promise<FilesSettings> {
    const settings = this.revise(uid, null, input, caller);
    await this.requirePermitted(settings, null);
    return settings;
  }

  /**
   * The new settings, which equal the present ones if nothing changes. Does no I/O.
   * @throws DirectoryForbidden, RoleForbidden, CredentialsMissing, and the errors of `designFiles`
   *   and `directoryPathOf`
   */
  revise(
    uid: string,
    present: FilesSettings | null,
    input: FilesInput,
    caller: Caller,
  ): FilesSettings {
    const { s3, ...open } = designFiles(input);
    const moves = open.url !== present?.url;
    if (s3 === null) {
      if (moves && caller.tenant !== null) throw new DirectoryForbidden();
      if (moves) directoryPathOf(open.url, this.allowed.dir);
      return { ...open, s3 };
    }
    const given = credentialsIn(input.s3 ?? {});
    if (s3.machineRole) {
      // The region and the style also decide which host gets the signed requests.
      const isKept = !moves && isDeepStrictEqual(s3, present.s3);
      if (!isKept && !caller.scopes.has('admin')) throw new RoleForbidden();
      return { ...open, s3 };
    }
    // A caller who does not know the credentials must not use them for another destination.
    const kept = !moves && s3.endpoint === present.s3?.endpoint ? present.s3 : null;
    const encryptedCredentials = this.encrypt(uid, given, kept?.encryptedCredentials);
    return { ...open, s3: { ...s3, encryptedCredentials } };
  }

  /** Checks the store's address if its host has changed. @throws FilesAddressForbidden */
  async requirePermitted(wanted: FilesSettings, present: FilesSettings | null): Promise<void> {
    const host = hostOf(wanted);
    if (host === null || (present !== null && host === hostOf(present))) return;
    if (await isForbiddenHost(this.guard, host)) throw new FilesAddressForbidden(host);
  }

  /** Decrypts stored credentials. @throws DecryptionFailed, CredentialsMissing */
  credentialsOf(
    uid: string,
    { encryptedCredentials }: Pick<S3Settings, 'encryptedCredentials'>,
  ): S3Credentials {
    if (encryptedCredentials === undefined) throw new CredentialsMissing();
    return JSON.parse(this.cipher.decrypt(encryptedCredentials, uid)) as S3Credentials;
  }

  private encrypt(uid: string, given: S3Credentials | undefined, kept: string | undefined): string {
    const stored = () => this.credentialsOf(uid, { encryptedCredentials: kept });
    if (kept && (given === undefined || isDeepStrictEqual(given, stored()))) return kept;
    if (given === undefined) throw new CredentialsMissing();
    return this.cipher.encrypt(JSON.stringify(given), uid);
  }
}

const hostOf = ({ url, s3 }: FilesDefinition): string | null =>
  s3 && new URL(bucketUrlOf(bucketPathOf(url).bucket, s3)).hostname;

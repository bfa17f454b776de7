import { errorClass } from '#lib/errors/millrace-error.js';

/**
 * A topic can have `"decode": "registry"` only if Millrace has a schema registry.
 * @remedy Set `SCHEMA_REGISTRY_URL` for every process, and start them again.
 */
export class RegistryNotConfigured extends errorClass('REGISTRY.NOT_CONFIGURED', 'conflict') {
  constructor() {
    super(
      '"decode": "registry" needs a schema registry. Set SCHEMA_REGISTRY_URL in every process.',
    );
  }
}

/**
 * A record needs a schema that this process has not cached, and the schema registry does not
 * answer, or refuses Millrace.
 * @remedy Try again, or ask for the bytes with `raw`. The log and `millrace doctor` give the
 * operator the cause.
 */
export class RegistryUnavailable extends errorClass('REGISTRY.UNAVAILABLE', 'unavailable') {
  /** @param fault follows "The schema registry". Tenants see it, so it names no address. */
  constructor(fault: string) {
    super(`The schema registry ${fault}`);
  }
}

import { errorClass } from '#common/errors/millrace-error.js';

/** A topic cannot decode its records, because Millrace has no schema registry. */
export class RegistryNotConfigured extends errorClass('REGISTRY.NOT_CONFIGURED', 'conflict') {
  constructor() {
    super(
      '"decode": "registry" needs a schema registry. Set SCHEMA_REGISTRY_URL in every process.',
    );
  }
}

/** The schema registry gave no usable answer. A later request may get one. */
export class RegistryUnavailable extends errorClass('REGISTRY.UNAVAILABLE', 'unavailable') {
  /** @param fault follows "The schema registry". Tenants see it, so it names no address. */
  constructor(fault: string) {
    super(`The schema registry ${fault}`);
  }
}
